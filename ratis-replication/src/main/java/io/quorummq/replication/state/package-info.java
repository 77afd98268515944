/* SPDX-License-Identifier: Apache-2.0 */
/** The state to which Raft log entries are applied: the files of one replica, and the checks of their integrity. */
@NullMarked
package io.quorummq.replication.state;

import org.jspecify.annotations.NullMarked;
