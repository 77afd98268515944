/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

/**
 * Describes a completed backup: the first shard (Raft group), the index of the last entry of its Raft log that the
 * backup includes, the hash of all files, and the number of shards.
 */
public record BackupResponse(String shard, long index, String hash, long shardCount) {
    /** Creates the response for a single shard. */
    public BackupResponse(String shard, long index, String hash) {
        this(shard, index, hash, 1);
    }
}
