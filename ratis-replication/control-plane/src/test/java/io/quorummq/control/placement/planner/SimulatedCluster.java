/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import io.quorummq.control.placement.planner.ClusterState.DataShard;
import io.quorummq.control.placement.planner.ClusterState.Limits;
import io.quorummq.control.placement.planner.ClusterState.Node;
import io.quorummq.control.placement.planner.ClusterState.Replica;
import io.quorummq.control.placement.planner.ClusterState.RunningMove;
import io.quorummq.control.placement.planner.SimulatedShard.Member;
import io.quorummq.control.placement.planner.SimulatedShard.Transfer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A model of a cluster that executes the planner's steps. It knows the actual state, of which the planner sees only a
 * report, and shares no code with the planner. Times are seconds.
 */
final class SimulatedCluster {
    static final int DISK_PERCENT_MAX = 80;
    static final long BYTES_PER_SECOND = 50_000_000;

    private static final long FAILED_TARGET_SECONDS = 600;

    final List<SimulatedNode> nodes = new ArrayList<>();
    final List<SimulatedShard> shards = new ArrayList<>();
    final SplittableRandom random;
    int copies;
    long healAfter;
    boolean isPaused;
    int failingMovesPercent;
    long now;
    long plannerSince;

    SimulatedCluster(SplittableRandom random) {
        this.random = random;
    }

    /** Returns a node of the cluster, or fails if there is none with that label. */
    SimulatedNode node(String label) {
        for (var node : nodes) {
            if (node.label.equals(label)) {
                return node;
            }
        }
        throw new AssertionError(label + " is not a member of the cluster");
    }

    int stayingNodes() {
        var count = 0;
        for (var node : nodes) {
            count += node.isDraining ? 0 : 1;
        }
        return count;
    }

    int copiesMin() {
        return Math.min(copies == ClusterState.EVERY_NODE ? 3 : copies, nodes.size());
    }

    int replicasOn(SimulatedNode node) {
        var count = 0;
        for (var shard : shards) {
            var member = shard.memberOn(node);
            count += member != null && !member.isLost ? 1 : 0;
        }
        return count;
    }

    /** Returns the used disk space at the time of the last report. */
    long usedBytes(SimulatedNode node) {
        return Math.min(node.foreignBytes + node.replicaBytes, SimulatedNode.DISK_BYTES);
    }

    /** Returns how long the current planner has missed a node. */
    long silence(SimulatedNode node) {
        return node.isReachable() ? 0 : Math.max(1, now - Math.max(node.unreachableSince, plannerSince));
    }

    ClusterState report() {
        var reportedNodes = new ArrayList<Node>(nodes.size());
        updateDiskUsage();
        nodes.forEach(node -> reportedNodes.add(report(node)));
        var reportedShards = new ArrayList<DataShard>(shards.size());
        shards.forEach(shard -> reportedShards.add(report(shard)));
        var limits = new Limits(Duration.ofSeconds(healAfter), DISK_PERCENT_MAX, BYTES_PER_SECOND);
        return new ClusterState(copies, isPaused, limits, reportedNodes, reportedShards);
    }

    private void updateDiskUsage() {
        nodes.forEach(node -> node.replicaBytes = 0);
        for (var shard : shards) {
            for (var member : shard.members) {
                member.node.replicaBytes += member.isLost ? 0 : shard.bytes;
            }
        }
    }

    private Node report(SimulatedNode node) {
        if (!node.isReachable()) {
            var silence = Duration.ofSeconds(silence(node));
            return new Node(node.label, node.zone, silence, node.hasStoppedCleanly, node.isDraining, 0, 0, 0);
        }
        var total = SimulatedNode.DISK_BYTES;
        var free = total - usedBytes(node);
        return new Node(node.label, node.zone, Duration.ZERO, false, node.isDraining, free, total, node.replicasMax);
    }

    private DataShard report(SimulatedShard shard) {
        var isLed = shard.hasVisibleLeader();
        var replicas = new ArrayList<Replica>(shard.members.size());
        for (var member : shard.members) {
            var silence = isLed && !member.node.isUp
                    ? Math.max(1, now - Math.max(member.node.downSince, shard.leaderSince))
                    : 0;
            replicas.add(new Replica(
                    member.node.label, member.isLost, isLed && member.isLive(), Duration.ofSeconds(silence)));
        }
        return new DataShard(
                shard.number,
                isLed ? Optional.of(shard.leader.node.label) : Optional.empty(),
                replicas,
                shard.bytes,
                shard.isSplitting,
                Optional.ofNullable(shard.move).map(this::report),
                shard.failedTargetsUntil.keySet());
    }

    private RunningMove report(Transfer move) {
        return new RunningMove(
                Optional.ofNullable(move.from()).map(member -> member.node.label),
                Optional.ofNullable(move.to()).map(node -> node.label),
                Duration.ofSeconds(now - Math.max(move.beganAt(), plannerSince)));
    }

    /** Returns a move as the model would run it, or fails if it names a replica or a node that does not exist. */
    Transfer resolve(SimulatedShard shard, Step.Move step) {
        var from = step.from()
                .map(label -> shard.members.stream()
                        .filter(member -> member.node.label.equals(label))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError(label + " is not a member of the shard")));
        var seconds = 1 + (step.to().isPresent() ? shard.bytes / BYTES_PER_SECOND : 0);
        var finishesAt = random.nextInt(100) < failingMovesPercent ? Long.MAX_VALUE : now + seconds;
        return new Transfer(from.orElse(null), step.to().map(this::node).orElse(null), now, finishesAt);
    }

    void abort(SimulatedShard shard) {
        if (shard.move.to() != null) {
            shard.failedTargetsUntil.put(shard.move.to().label, now + FAILED_TARGET_SECONDS);
        }
        shard.move = null;
    }

    boolean canFinishMove(SimulatedShard shard) {
        var move = shard.move;
        return move != null
                && move.finishesAt() <= now
                && shard.canCommit()
                && (move.to() == null || (move.to().isUp && !move.to().isRemoved));
    }

    void finishMove(SimulatedShard shard) {
        shard.members.remove(shard.move.from());
        if (shard.move.to() != null) {
            shard.members.add(new Member(shard.move.to()));
        }
        shard.move = null;
        elect(shard);
    }

    void advance(long seconds) {
        now += seconds;
        for (var shard : shards) {
            shard.failedTargetsUntil.values().removeIf(until -> until <= now);
            for (var member : shard.members) {
                member.isLagging = member.isLagging && seconds < 300;
            }
            elect(shard);
        }
    }

    /** Replaces a leader that cannot continue, if a majority is running. */
    void elect(SimulatedShard shard) {
        if (shard.count(Member::isRunning) * 2 <= shard.members.size()) {
            shard.leader = null;
        } else if (shard.leader == null || !shard.leader.isLive() || !shard.members.contains(shard.leader)) {
            var running = shard.members.stream().filter(Member::isRunning).toList();
            shard.leader = running.get(random.nextInt(running.size()));
            shard.leader.isLagging = false;
            shard.leaderSince = now;
        }
    }
}
