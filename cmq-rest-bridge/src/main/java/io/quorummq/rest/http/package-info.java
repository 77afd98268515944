/* SPDX-License-Identifier: Apache-2.0 */
/** The HTTP server: connection handling, request parsing, signature verification and JSON responses. */
@NullMarked
package io.quorummq.rest.http;

import org.jspecify.annotations.NullMarked;
