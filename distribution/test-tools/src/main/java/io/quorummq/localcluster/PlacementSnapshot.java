/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.control.protocol.PlacementStatus.NodeEntry;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The placement of a test cluster's replicas at one moment. Nodes are identified by label.
 *
 * @param knownShards the number of shards that the cluster is known to have; a split may have added one since
 */
public record PlacementSnapshot(PlacementStatus status, int knownShards) {
    /** The number of replicas that each data shard of a test cluster must have. */
    public static final int REPLICAS = 3;

    /** Returns the numbers of all shards but shard 0. */
    public List<Integer> dataShards() {
        var last =
                status.nodes().stream().flatMap(node -> node.shards().stream()).reduce(knownShards - 1, Math::max);
        return IntStream.rangeClosed(1, last).boxed().toList();
    }

    /** Returns the nodes that vote in a shard, sorted. */
    public List<String> votersOf(int shard) {
        return status.nodes().stream()
                .filter(node -> shard == 0 || node.shards().contains(shard))
                .map(NodeEntry::node)
                .sorted()
                .toList();
    }

    public Optional<String> leaderOf(int shard) {
        return status.nodes().stream()
                .filter(node -> node.leads().contains(shard))
                .map(NodeEntry::node)
                .findFirst();
    }

    /** Returns the data shards in which a node votes. */
    public List<Integer> shardsOn(String label) {
        return entry(label).map(NodeEntry::shards).orElse(List.of());
    }

    private Optional<NodeEntry> entry(String label) {
        return status.nodes().stream().filter(node -> node.node().equals(label)).findFirst();
    }

    /**
     * Returns why the placement is not final, or empty if it is: nothing moves, and every data shard has three working
     * replicas, spread evenly over those of the running nodes that are not draining. An idle planner alone proves
     * nothing, because it may be waiting for a timeout or be blocked by an obstacle.
     */
    Optional<String> unsettledReason(List<String> running) {
        if (!status.isSettled()) {
            return Optional.of("moves are running: " + status.running() + ", or planned: " + status.planned());
        }
        if (!status.underReplicated().isEmpty()) {
            return Optional.of("shards " + status.underReplicated() + " are under-replicated");
        }
        return nodeProblem(running).or(this::shardProblem).or(() -> imbalance(running));
    }

    private Optional<String> nodeProblem(List<String> running) {
        for (var label : running) {
            if (entry(label).filter(node -> node.silenceSeconds() == 0).isEmpty()) {
                return Optional.of(label + " is not a responding member");
            }
        }
        return status.nodes().stream()
                .filter(node -> node.isDraining() || !running.contains(node.node()))
                .filter(node -> !node.shards().isEmpty() || !node.leads().isEmpty())
                .findFirst()
                .map(node -> node.node() + " is down or draining, but still has a replica or is a leader");
    }

    private Optional<String> shardProblem() {
        for (int shard : dataShards()) {
            if (votersOf(shard).size() != REPLICAS) {
                return Optional.of("shard " + shard + " has the voters " + votersOf(shard));
            }
            if (leaderOf(shard).isEmpty()) {
                return Optional.of("shard " + shard + " has no leader");
            }
        }
        return Optional.empty();
    }

    private Optional<String> imbalance(List<String> running) {
        var counts = status.nodes().stream()
                .filter(node -> !node.isDraining() && running.contains(node.node()))
                .mapToInt(node -> node.shards().size())
                .summaryStatistics();
        return counts.getMax() - counts.getMin() > 1
                ? Optional.of("the nodes have between " + counts.getMin() + " and " + counts.getMax() + " replicas")
                : Optional.empty();
    }

    /** Lists the data shards of each node. */
    @Override
    public String toString() {
        return votersOf(0).stream().map(node -> node + " " + shardsOn(node)).collect(Collectors.joining(", "));
    }
}
