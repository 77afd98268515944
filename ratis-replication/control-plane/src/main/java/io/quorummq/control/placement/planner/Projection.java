/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import io.quorummq.control.placement.planner.ClusterState.DataShard;
import io.quorummq.control.placement.planner.ClusterState.Node;
import io.quorummq.control.placement.planner.ClusterState.Replica;
import io.quorummq.control.placement.planner.ClusterState.RunningMove;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The state that a cluster will have after some steps, if maintenance and backups end and nothing else changes. */
final class Projection {
    private final ClusterState initial;
    private final List<Node> nodes;
    private final List<DataShard> shards;

    Projection(ClusterState initial) {
        this.initial = initial;
        this.nodes = new ArrayList<>(initial.nodes());
        this.shards = new ArrayList<>(initial.shards());
    }

    ClusterState state() {
        return new ClusterState(initial.copies(), false, initial.limits(), nodes, shards);
    }

    void abort(Step.Abort abort) {
        shards.replaceAll(shard -> shard.number() == abort.shard() ? aborted(shard) : shard);
    }

    private static DataShard aborted(DataShard shard) {
        var failedTargets = new HashSet<>(shard.failedTargets());
        shard.move().flatMap(RunningMove::to).ifPresent(failedTargets::add);
        return withoutMove(shard, shard.leader(), shard.replicas(), failedTargets);
    }

    void finishRunningMoves() {
        shards.replaceAll(shard -> shard.move().map(move -> moved(shard, move)).orElse(shard));
    }

    void finish(Step.Move step) {
        var move = new RunningMove(step.from(), step.to(), Duration.ZERO);
        shards.replaceAll(shard -> shard.number() == step.shard() ? moved(shard, move) : shard);
    }

    private DataShard moved(DataShard shard, RunningMove move) {
        var replicas = new ArrayList<Replica>();
        for (var replica : shard.replicas()) {
            var label = Optional.of(replica.node());
            if (!label.equals(move.from()) && !label.equals(move.to())) {
                replicas.add(replica);
            } else if (!replica.isLost()) {
                addFreeBytes(replica.node(), shard.bytes());
            }
        }
        move.to().ifPresent(target -> {
            replicas.add(new Replica(target, false, true, Duration.ZERO));
            addFreeBytes(target, -shard.bytes());
        });
        var leader = shard.leader();
        if (leader.isPresent() && leader.equals(move.from())) {
            leader = replicas.stream()
                    .filter(Replica::isUpToDate)
                    .map(Replica::node)
                    .findFirst();
        }
        return withoutMove(shard, leader, replicas, shard.failedTargets());
    }

    private void addFreeBytes(String label, long bytes) {
        nodes.replaceAll(node -> node.label().equals(label) ? withMoreFreeBytes(node, bytes) : node);
    }

    private static Node withMoreFreeBytes(Node node, long bytes) {
        var freeBytes = Math.max(0, Math.min(node.diskFreeBytes() + bytes, node.diskTotalBytes()));
        return new Node(
                node.label(),
                node.zone(),
                node.silence(),
                node.hasStoppedCleanly(),
                node.isDraining(),
                freeBytes,
                node.diskTotalBytes(),
                node.replicasMax());
    }

    private static DataShard withoutMove(
            DataShard shard, Optional<String> leader, List<Replica> replicas, Set<String> failedTargets) {
        return new DataShard(
                shard.number(), leader, replicas, shard.bytes(), shard.isSplitting(), Optional.empty(), failedTargets);
    }
}
