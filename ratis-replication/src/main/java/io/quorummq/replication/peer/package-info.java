/* SPDX-License-Identifier: Apache-2.0 */
/** Implements the communication between cluster nodes other than Raft itself, which shares the same port. */
@NullMarked
package io.quorummq.replication.peer;

import org.jspecify.annotations.NullMarked;
