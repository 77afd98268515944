/* SPDX-License-Identifier: Apache-2.0 */
/** Runs one Raft group on a node: its replica, its leader, and the broker while this node is the leader. */
@NullMarked
package io.quorummq.control.shard;

import org.jspecify.annotations.NullMarked;
