/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where the replicas of the data shards are, and what the planner is doing about it.
 *
 * @param copies the wanted number of replicas of each data shard, or {@value #ALL_NODES} for one on every node
 * @param maintenanceSeconds how long the planner stays paused, or 0
 * @param running the moves that have begun
 * @param planned the moves that will follow if nothing else changes
 * @param obstacles why something that should happen does not, or not yet
 * @param underReplicated the shards that have fewer working replicas than they should
 * @param autoSplit null if the status covers only the replicas
 */
public record PlacementStatus(
        int copies,
        long maintenanceSeconds,
        List<NodeEntry> nodes,
        List<MoveEntry> running,
        List<MoveEntry> planned,
        List<String> obstacles,
        List<Integer> underReplicated,
        @Nullable AutoSplitStatus autoSplit) {
    public static final int ALL_NODES = 0;

    /**
     * One node.
     *
     * @param zone null if it has none
     * @param silenceSeconds how long it has not responded, or 0
     * @param shards the data shards of which it has a voting replica
     * @param leads the shards of which it is the leader, including shard 0
     */
    public record NodeEntry(
            String node,
            @Nullable String zone,
            boolean isDraining,
            long silenceSeconds,
            List<Integer> shards,
            List<Integer> leads) {
        public NodeEntry {
            shards = List.copyOf(shards);
            leads = List.copyOf(leads);
        }

        private Map<String, Object> members() {
            var members = new LinkedHashMap<String, Object>();
            members.put("node", node);
            members.put("zone", zone);
            members.put("draining", isDraining);
            members.put("silenceSeconds", silenceSeconds);
            members.put("shards", shards);
            members.put("leads", leads);
            return members;
        }

        private static NodeEntry of(Json json) {
            return new NodeEntry(
                    json.text("node"),
                    json.textOrNull("zone"),
                    json.bool("draining"),
                    json.number("silenceSeconds"),
                    integers(json, "shards"),
                    integers(json, "leads"));
        }
    }

    /**
     * The move of one replica.
     *
     * @param from null if a copy is added
     * @param to null if a copy is removed
     * @param copiedBytes how much of the shard the new replica has
     */
    public record MoveEntry(
            int shard, @Nullable String from, @Nullable String to, String reason, long copiedBytes, long totalBytes) {
        private Map<String, Object> members() {
            var members = new LinkedHashMap<String, Object>();
            members.put("shard", shard);
            members.put("from", from);
            members.put("to", to);
            members.put("reason", reason);
            members.put("copiedBytes", copiedBytes);
            members.put("totalBytes", totalBytes);
            return members;
        }

        private static MoveEntry of(Json json) {
            return new MoveEntry(
                    Math.toIntExact(json.number("shard")),
                    json.textOrNull("from"),
                    json.textOrNull("to"),
                    json.text("reason"),
                    json.number("copiedBytes"),
                    json.number("totalBytes"));
        }
    }

    public PlacementStatus {
        nodes = List.copyOf(nodes);
        running = List.copyOf(running);
        planned = List.copyOf(planned);
        obstacles = List.copyOf(obstacles);
        underReplicated = List.copyOf(underReplicated);
    }

    /** Creates a status that covers only the replicas. */
    public PlacementStatus(
            int copies,
            long maintenanceSeconds,
            List<NodeEntry> nodes,
            List<MoveEntry> running,
            List<MoveEntry> planned,
            List<String> obstacles,
            List<Integer> underReplicated) {
        this(copies, maintenanceSeconds, nodes, running, planned, obstacles, underReplicated, null);
    }

    public PlacementStatus withAutoSplit(AutoSplitStatus status) {
        return new PlacementStatus(
                copies, maintenanceSeconds, nodes, running, planned, obstacles, underReplicated, status);
    }

    /** Returns whether no replica is moving or about to. */
    public boolean isSettled() {
        return running.isEmpty() && planned.isEmpty();
    }

    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static PlacementStatus parse(byte[] bytes) {
        var json = Json.of(Json.parse(bytes));
        var autoSplit = json.objectOrNull("autoSplit");
        return new PlacementStatus(
                Math.toIntExact(json.number("copies")),
                json.number("maintenanceSeconds"),
                json.objects("nodes").stream().map(NodeEntry::of).toList(),
                json.objects("running").stream().map(MoveEntry::of).toList(),
                json.objects("planned").stream().map(MoveEntry::of).toList(),
                json.texts("obstacles"),
                integers(json, "underReplicated"),
                autoSplit == null ? null : AutoSplitStatus.of(autoSplit));
    }

    private static List<Integer> integers(Json json, String name) {
        return json.texts(name).stream().map(Integer::valueOf).toList();
    }

    /** Returns the members of the JSON form. */
    public Map<String, Object> members() {
        var members = new LinkedHashMap<String, Object>();
        members.put("copies", copies);
        members.put("maintenanceSeconds", maintenanceSeconds);
        members.put("nodes", nodes.stream().map(NodeEntry::members).toList());
        members.put("running", running.stream().map(MoveEntry::members).toList());
        members.put("planned", planned.stream().map(MoveEntry::members).toList());
        members.put("obstacles", obstacles);
        members.put("underReplicated", underReplicated);
        if (autoSplit != null) {
            members.put("autoSplit", autoSplit.members());
        }
        return members;
    }

    public byte[] bytes() {
        return Json.bytes(members());
    }
}
