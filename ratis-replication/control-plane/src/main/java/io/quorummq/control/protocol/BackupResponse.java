/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.util.LinkedHashMap;

/**
 * Describes a completed backup: the first shard (Raft group), the index of the last entry of its Raft log that the
 * backup includes, the hash of all files, and the number of shards.
 */
public record BackupResponse(String shard, long index, String hash, long shardCount) {
    /** Creates the response for a single shard. */
    public BackupResponse(String shard, long index, String hash) {
        this(shard, index, hash, 1);
    }

    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static BackupResponse parse(byte[] bytes) {
        var members = Json.of(Json.parse(bytes));
        return new BackupResponse(
                members.text("shard"), members.number("index"), members.text("hash"), members.number("shardCount", 1));
    }

    public byte[] bytes() {
        var members = new LinkedHashMap<String, Object>();
        members.put("shard", shard);
        members.put("index", index);
        members.put("hash", hash);
        if (shardCount > 1) {
            members.put("shardCount", shardCount);
        }
        return Json.bytes(members);
    }
}
