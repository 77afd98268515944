/* SPDX-License-Identifier: Apache-2.0 */
/** Warms up a follower so that a failover to it is fast. */
@NullMarked
package io.quorummq.node.warmup;

import org.jspecify.annotations.NullMarked;
