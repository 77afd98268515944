/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.tenant.NameRange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
     * @param tenants the tenants of which it owns a part; empty for shard 0, which has everything that no other shard has
     * @param ranges the names that it has of tenants whose home is another shard
     */
    public record Entry(
            int shard, @Nullable String leader, int replicas, int upToDate, List<String> tenants, List<Range> ranges) {
        public Entry {
            tenants = List.copyOf(tenants);
            ranges = List.copyOf(ranges);
        }

        public Entry(int shard, @Nullable String leader, int replicas, int upToDate, List<String> tenants) {
            this(shard, leader, replicas, upToDate, tenants, List.of());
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
            if (!ranges.isEmpty()) {
                members.put("ranges", ranges.stream().map(Range::members).toList());
            }
            return members;
        }

        private static Entry of(Json json) {
            return new Entry(
                    Math.toIntExact(json.number("shard")),
                    json.textOrNull("leader"),
                    Math.toIntExact(json.number("replicas")),
                    Math.toIntExact(json.number("upToDate")),
                    json.texts("tenants"),
                    json.objects("ranges").stream()
                            .map(range -> new Range(range.text("tenant"), Range.namesIn(range)))
                            .toList());
        }
    }

    /** A range of a tenant's names. */
    public record Range(String tenant, NameRange names) {
        private Map<String, Object> members() {
            var members = new LinkedHashMap<String, Object>();
            members.put("tenant", tenant);
            members.putAll(bounds(names));
            return members;
        }

        static Map<String, Object> bounds(NameRange names) {
            var members = new LinkedHashMap<String, Object>();
            members.put("from", names.from());
            names.to().ifPresent(to -> members.put("to", to));
            return members;
        }

        static NameRange namesIn(Json json) {
            return new NameRange(json.text("from"), Optional.ofNullable(json.textOrNull("to")));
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
