/* SPDX-License-Identifier: Apache-2.0 */
/** Decides whether a node is ready, and where its gateway sends client connections. */
@NullMarked
package io.quorummq.control.routing;

import org.jspecify.annotations.NullMarked;
