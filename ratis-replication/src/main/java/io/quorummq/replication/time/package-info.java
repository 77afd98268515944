/* SPDX-License-Identifier: Apache-2.0 */
/**
 * Implements the cluster time, which combines the Raft log, the leader and the members' wall clocks into one clock that
 * never goes backward.
 */
@NullMarked
package io.quorummq.replication.time;

import org.jspecify.annotations.NullMarked;
