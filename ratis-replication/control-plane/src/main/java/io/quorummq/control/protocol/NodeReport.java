/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.replication.identity.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * What a node tells the planner about itself.
 *
 * @param node its UUID as a member of shard 0
 * @param process changes with every start of the node
 * @param replicasMax the number of replicas of data shards for which it has the heap
 * @param shards one entry for each data shard that it knows
 */
public record NodeReport(
        UUID node,
        UUID process,
        long diskFreeBytes,
        long diskTotalBytes,
        int replicasMax,
        boolean isBackingUp,
        List<ShardEntry> shards) {
    /** The command that requests the report. Only nodes send it. */
    public static final String COMMAND = "node-report";

    /**
     * The node's part in one data shard.
     *
     * @param replica the UUID of its current or last replica
     * @param receivedBytes how much of a snapshot the replica has received
     * @param bytes the size of the files; 0 unless it is the leader
     * @param voters the members of the shard if it is the leader and they are not being switched, otherwise empty
     */
    public record ShardEntry(
            int shard,
            UUID replica,
            boolean isPresent,
            boolean isOpen,
            long term,
            long receivedBytes,
            long bytes,
            List<Voter> voters) {
        public ShardEntry {
            voters = List.copyOf(voters);
        }

        private Map<String, Object> members() {
            return Map.of(
                    "shard", shard,
                    "replica", replica,
                    "present", isPresent,
                    "open", isOpen,
                    "term", term,
                    "receivedBytes", receivedBytes,
                    "bytes", bytes,
                    "voters", voters.stream().map(Voter::members).toList());
        }

        private static ShardEntry of(Json json) {
            return new ShardEntry(
                    Math.toIntExact(json.number("shard")),
                    UUID.fromString(json.text("replica")),
                    json.bool("present"),
                    json.bool("open"),
                    json.number("term"),
                    json.number("receivedBytes"),
                    json.number("bytes"),
                    json.objects("voters").stream().map(Voter::of).toList());
        }
    }

    /** A voting member as its leader sees it. */
    public record Voter(Member member, long lagEntries, long silenceMillis) {
        private Map<String, Object> members() {
            return Map.of(
                    "uuid", member.id(),
                    "node", member.label(),
                    "host", member.host(),
                    "port", member.port(),
                    "lagEntries", lagEntries,
                    "silenceMillis", silenceMillis);
        }

        private static Voter of(Json json) {
            return new Voter(
                    new Member(
                            UUID.fromString(json.text("uuid")),
                            json.text("node"),
                            json.text("host"),
                            Math.toIntExact(json.number("port"))),
                    json.number("lagEntries"),
                    json.number("silenceMillis"));
        }
    }

    public NodeReport {
        shards = List.copyOf(shards);
    }

    public Optional<ShardEntry> shard(int number) {
        return shards.stream().filter(entry -> entry.shard() == number).findAny();
    }

    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static NodeReport parse(byte[] bytes) {
        var json = Json.of(Json.parse(bytes));
        return new NodeReport(
                UUID.fromString(json.text("node")),
                UUID.fromString(json.text("process")),
                json.number("diskFreeBytes"),
                json.number("diskTotalBytes"),
                Math.toIntExact(json.number("replicasMax")),
                json.bool("backingUp"),
                json.objects("shards").stream().map(ShardEntry::of).toList());
    }

    public byte[] bytes() {
        return Json.bytes(Map.of(
                "node", node,
                "process", process,
                "diskFreeBytes", diskFreeBytes,
                "diskTotalBytes", diskTotalBytes,
                "replicasMax", replicasMax,
                "backingUp", isBackingUp,
                "shards", shards.stream().map(ShardEntry::members).toList()));
    }
}
