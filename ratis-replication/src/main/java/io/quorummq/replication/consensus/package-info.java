/* SPDX-License-Identifier: Apache-2.0 */
/** Runs one Raft group on one node: its log, its membership and its leader elections. */
@NullMarked
package io.quorummq.replication.consensus;

import org.jspecify.annotations.NullMarked;
