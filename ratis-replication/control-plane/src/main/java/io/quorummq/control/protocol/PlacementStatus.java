/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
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
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable AutoSplitStatus autoSplit) {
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
    }

    /**
     * The move of one replica.
     *
     * @param from null if a copy is added
     * @param to null if a copy is removed
     * @param copiedBytes how much of the shard the new replica has
     */
    public record MoveEntry(
            int shard, @Nullable String from, @Nullable String to, String reason, long copiedBytes, long totalBytes) {}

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
}
