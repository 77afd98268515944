/* SPDX-License-Identifier: Apache-2.0 */
/** Reloads the certificates of the ports that clients connect to, independently of the server library. */
@NullMarked
package io.quorummq.core.tls;

import org.jspecify.annotations.NullMarked;
