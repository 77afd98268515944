/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.util.List;

/**
 * Reports whether the replicas of each shard (Raft group) hold identical data. It contains the hashes of their file
 * tables at a common log index and any corruption found while reading their files.
 */
public record VerifyReport(boolean isAgreed, List<ShardReport> shards) {
    /** The reports of one shard's replicas, all taken at the same log index. */
    public record ShardReport(String shard, long index, List<ReplicaReport> replicas) {
        /** Makes a defensive copy of the list. */
        public ShardReport {
            replicas = List.copyOf(replicas);
        }
    }

    /**
     * The verification result of one replica.
     *
     * @param hash the hash of the replica's entire file table; empty if unavailable
     * @param state {@code ok}, or a description of the problem
     * @param damage one line for each corrupt location
     */
    public record ReplicaReport(String id, String hash, String state, List<String> damage) {
        /** Makes a defensive copy of the list. */
        public ReplicaReport {
            damage = List.copyOf(damage);
        }
    }

    /** Makes a defensive copy of the list. */
    public VerifyReport {
        shards = List.copyOf(shards);
    }
}
