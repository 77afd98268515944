/* SPDX-License-Identifier: Apache-2.0 */
/** Tests the reloading of TLS files with real clients. */
@NullMarked
package io.quorummq.tls;

import org.jspecify.annotations.NullMarked;
