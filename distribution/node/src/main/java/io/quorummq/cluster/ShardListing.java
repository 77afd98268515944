/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cluster;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The shards of a cluster, in the order of their numbers.
 *
 * @param split the split that is running or ended last, or null if there has never been one
 */
public record ShardListing(List<Entry> shards, @Nullable SplitStatus split) {
    /**
     * One shard.
     *
     * @param leader the node that is its leader, or null if it has none
     * @param upToDate the number of replicas that vote and have caught up
     * @param tenants the tenants on it; empty for shard 0, which has all tenants that no other shard has
     */
    public record Entry(int shard, @Nullable String leader, int replicas, int upToDate, List<String> tenants) {
        public Entry {
            tenants = List.copyOf(tenants);
        }

        private Map<String, Object> members() {
            var members = new LinkedHashMap<String, Object>();
            members.put("shard", shard);
            members.put("leader", leader);
            members.put("replicas", replicas);
            members.put("upToDate", upToDate);
            if (shard > 0) {
                members.put("tenants", tenants);
            }
            return members;
        }

        private static Entry of(Json json) {
            return new Entry(
                    Math.toIntExact(json.number("shard")),
                    json.textOrNull("leader"),
                    Math.toIntExact(json.number("replicas")),
                    Math.toIntExact(json.number("upToDate")),
                    json.texts("tenants"));
        }
    }

    public ShardListing {
        shards = List.copyOf(shards);
    }

    /** Returns whether every shard has a leader. */
    public boolean hasLeaders() {
        return shards.stream().allMatch(shard -> shard.leader() != null);
    }

    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static ShardListing parse(byte[] bytes) {
        var json = Json.of(Json.parse(bytes));
        var split = json.objectOrNull("split");
        return new ShardListing(
                json.objects("shards").stream().map(Entry::of).toList(), split == null ? null : SplitStatus.of(split));
    }

    public byte[] bytes() {
        var members = new LinkedHashMap<String, Object>();
        members.put("shards", shards.stream().map(Entry::members).toList());
        if (split != null) {
            members.put("split", split.members());
        }
        return Json.bytes(members);
    }
}
