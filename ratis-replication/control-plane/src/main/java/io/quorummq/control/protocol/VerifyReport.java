/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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

        private Map<String, Object> members() {
            var members = new LinkedHashMap<String, Object>();
            members.put("shard", shard);
            members.put("index", index);
            members.put(
                    "replicas", replicas.stream().map(ReplicaReport::members).toList());
            return members;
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

        private Map<String, Object> members() {
            var members = new LinkedHashMap<String, Object>();
            members.put("id", id);
            members.put("hash", hash);
            members.put("state", state);
            members.put("damage", damage);
            return members;
        }
    }

    /** Makes a defensive copy of the list. */
    public VerifyReport {
        shards = List.copyOf(shards);
    }

    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static VerifyReport parse(byte[] bytes) {
        var json = Json.of(Json.parse(bytes));
        return new VerifyReport(
                json.bool("agreed"),
                json.objects("shards").stream()
                        .map(shard -> new ShardReport(
                                shard.text("shard"),
                                shard.number("index"),
                                shard.objects("replicas").stream()
                                        .map(one -> new ReplicaReport(
                                                one.text("id"),
                                                one.text("hash"),
                                                one.text("state"),
                                                one.texts("damage")))
                                        .toList()))
                        .toList());
    }

    public byte[] bytes() {
        var members = new LinkedHashMap<String, Object>();
        members.put("agreed", isAgreed);
        members.put("shards", shards.stream().map(ShardReport::members).toList());
        return Json.bytes(members);
    }
}
