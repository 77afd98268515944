/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cluster;

import java.util.LinkedHashMap;

/**
 * Describes a completed backup: the shard (Raft group), the index of the last Raft log entry that it includes, and the
 * hash of its files.
 */
public record BackupResponse(String shard, long index, String hash) {
    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static BackupResponse parse(byte[] bytes) {
        var members = Json.of(Json.parse(bytes));
        return new BackupResponse(members.text("shard"), members.number("index"), members.text("hash"));
    }

    public byte[] bytes() {
        var members = new LinkedHashMap<String, Object>();
        members.put("shard", shard);
        members.put("index", index);
        members.put("hash", hash);
        return Json.bytes(members);
    }
}
