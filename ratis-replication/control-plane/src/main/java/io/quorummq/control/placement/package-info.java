/* SPDX-License-Identifier: Apache-2.0 */
/** Runs the planner on the leader of shard 0, and carries out its moves of replicas. */
@NullMarked
package io.quorummq.control.placement;

import org.jspecify.annotations.NullMarked;
