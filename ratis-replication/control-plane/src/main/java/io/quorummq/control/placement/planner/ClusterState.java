/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Everything that the planner knows: the settings, the layout and the nodes' reports. Nodes are identified by label.
 *
 * @param copies the wanted number of replicas of each data shard, or {@link #EVERY_NODE}
 * @param isPaused whether the cluster is in maintenance
 * @param nodes the members of the cluster, each of which also has a replica of shard 0
 * @param shards the data shards
 * @param backupWriters the nodes that are writing a backup
 */
public record ClusterState(
        int copies,
        boolean isPaused,
        Limits limits,
        List<Node> nodes,
        List<DataShard> shards,
        List<String> backupWriters) {
    /** The number of copies with which every node has a replica of every shard. */
    public static final int EVERY_NODE = Integer.MAX_VALUE;

    public ClusterState {
        nodes = List.copyOf(nodes);
        shards = List.copyOf(shards);
        backupWriters = List.copyOf(backupWriters);
    }

    /** Creates the state of a cluster in which no backup is being written. */
    public ClusterState(int copies, boolean isPaused, Limits limits, List<Node> nodes, List<DataShard> shards) {
        this(copies, isPaused, limits, nodes, shards, List.of());
    }

    /**
     * The planner's settings.
     *
     * @param healAfter how long a node must be silent before its replicas are rebuilt; zero turns that off
     * @param diskPercentMax how full a disk may be after a copy has arrived
     * @param copyBytesPerSecond the rate at which a copy begins, or 0 if it is not limited
     */
    public record Limits(Duration healAfter, int diskPercentMax, long copyBytesPerSecond) {}

    /**
     * One node.
     *
     * @param zone the node's label if it has no zone
     * @param silence the time since it last responded to this planner, or zero if it is responding
     * @param hasStoppedCleanly whether it announced its shutdown and has not been seen since
     * @param diskFreeBytes 0 if it is not responding
     * @param diskTotalBytes 0 if it is not responding
     * @param replicasMax the number of replicas of data shards for which it has the heap; 0 if it is not responding
     */
    public record Node(
            String label,
            String zone,
            Duration silence,
            boolean hasStoppedCleanly,
            boolean isDraining,
            long diskFreeBytes,
            long diskTotalBytes,
            int replicasMax) {
        public boolean isResponding() {
            return silence.isZero();
        }
    }

    /**
     * One data shard.
     *
     * @param leader empty if no responding node leads it; its replicas are then those that the layout last recorded
     * @param replicas the voting members; during a move, those from before it began
     * @param bytes the size of a replica
     * @param isSplitting whether it is the source or the target of a running split
     * @param failedTargets the nodes to which a move of this shard was aborted recently
     */
    public record DataShard(
            int number,
            Optional<String> leader,
            List<Replica> replicas,
            long bytes,
            boolean isSplitting,
            Optional<RunningMove> move,
            Set<String> failedTargets) {
        public DataShard {
            replicas = List.copyOf(replicas);
            failedTargets = Set.copyOf(failedTargets);
        }
    }

    /**
     * One voting member of a data shard.
     *
     * @param isLost whether it is gone for good: its node was removed or replaced, or reports that it lacks the replica
     * @param isUpToDate whether it responds to the shard's leader and has caught up
     * @param silence the time since it last responded to the shard's leader, or zero if it is responding
     */
    public record Replica(String node, boolean isLost, boolean isUpToDate, Duration silence) {}

    /**
     * A move that has begun. Its members are those of {@link Step.Move}.
     *
     * @param age how long this planner has known of it
     */
    public record RunningMove(Optional<String> from, Optional<String> to, Duration age) {}
}
