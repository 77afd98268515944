/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A node's own view of its Raft state. The leader is null if none is known, and an index is -1 if there is no such
 * entry.
 */
public record RaftStatus(
        String shard,
        boolean leads,
        @Nullable UUID leader,
        long term,
        long appliedIndex,
        long committedIndex,
        long fsyncedIndex,
        long checkpointIndex,
        long firstMissingIndex) {}
