/* SPDX-License-Identifier: Apache-2.0 */
/** The HTTP headers that carry message metadata and trace context, for push requests and the HTTP APIs. */
@NullMarked
package io.quorummq.rest.header;

import org.jspecify.annotations.NullMarked;
