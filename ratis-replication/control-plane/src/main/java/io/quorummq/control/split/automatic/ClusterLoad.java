/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import io.quorummq.control.placement.planner.ClusterState;
import io.quorummq.control.placement.planner.Planner;
import io.quorummq.control.protocol.LoadReport;
import io.quorummq.control.protocol.LoadReport.ShardLoad;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Everything that {@link SplitPolicy} knows. Nodes are identified by label.
 *
 * @param reports the reports of the nodes that responded
 * @param busyNodes the nodes that have been busy for the configured time
 * @param idleNodes the nodes that have been idle for that time
 */
record ClusterLoad(
        ClusterState placement, Map<String, LoadReport> reports, Set<String> busyNodes, Set<String> idleNodes) {
    ClusterLoad {
        reports = Map.copyOf(reports);
        busyNodes = Set.copyOf(busyNodes);
        idleNodes = Set.copyOf(idleNodes);
    }

    int shardCount() {
        return placement.shards().size() + 1;
    }

    /** Returns the load of the shards that have a leader, in the order of their numbers. */
    List<ShardLoad> shards() {
        return reports.values().stream()
                .flatMap(report -> report.shards().stream())
                .sorted(Comparator.comparingInt(ShardLoad::shard))
                .toList();
    }

    LoadReport reportOf(String node) {
        return Objects.requireNonNull(reports.get(node), node);
    }

    /** Returns the nodes that have responded and can become leaders. */
    List<ClusterState.Node> usableNodes() {
        return placement.nodes().stream()
                .filter(node -> !node.isDraining() && reports.containsKey(node.label()))
                .toList();
    }

    List<String> holdersOf(int shard) {
        return shard == 0
                ? placement.nodes().stream().map(ClusterState.Node::label).toList()
                : placement.shards().get(shard - 1).replicas().stream()
                        .map(ClusterState.Replica::node)
                        .toList();
    }

    /** Returns the nodes that would get the new shard if the given shard were split. */
    List<String> foundersFor(int source) {
        return source == 0 ? Planner.nodesForNewShard(placement, 0, Set.copyOf(holdersOf(0))) : holdersOf(source);
    }

    /** Describes the condition during which nothing is split, if there is one. It completes "while ...". */
    Optional<String> disturbance() {
        if (placement.isPaused()) {
            return Optional.of("the cluster is in maintenance");
        }
        for (var node : placement.nodes()) {
            if (!node.isResponding() || !reports.containsKey(node.label())) {
                return Optional.of("node " + node.label() + " is unreachable; start it or remove it");
            }
            if (reportOf(node.label()).isBackingUp()) {
                return Optional.of("node " + node.label() + " is writing a backup");
            }
        }
        if (shards().stream().map(ShardLoad::shard).distinct().count() != shardCount()) {
            return Optional.of("a shard has no leader");
        }
        var plan = Planner.preview(placement);
        var isMoving =
                placement.shards().stream().anyMatch(shard -> shard.move().isPresent());
        return isMoving || !plan.steps().isEmpty() || !plan.underReplicated().isEmpty()
                ? Optional.of("replicas are being moved or are missing")
                : Optional.empty();
    }
}
