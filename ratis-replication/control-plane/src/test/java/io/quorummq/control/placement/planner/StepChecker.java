/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import static io.quorummq.control.placement.planner.PlacementRules.require;

import io.quorummq.control.placement.planner.SimulatedShard.Member;
import io.quorummq.control.placement.planner.SimulatedShard.Transfer;

/** Checks each of the planner's steps against the actual state of a simulated cluster. */
final class StepChecker {
    private final SimulatedCluster cluster;
    private final PlacementRules rules;

    StepChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.rules = new PlacementRules(cluster);
    }

    void checkMove(SimulatedShard shard, Transfer move) {
        require(!cluster.isPaused, "no move begins during maintenance");
        require(shard.canCommit(), "a move needs a leader and an up-to-date majority");
        require(shard.move == null && !shard.isSplitting, "a shard has one move or split at a time");
        if (move.to() == null) {
            checkRemoval(shard, move.from());
            return;
        }
        checkTarget(shard, move);
        checkConcurrentCopies(shard, move.to());
        var from = move.from();
        if (from == null) {
            require(shard.members.size() < cluster.copies, "only missing copies are added");
        } else if (!from.isLost && !from.node.isDraining) {
            if (from.isLive()) {
                checkVoluntaryMove(shard, from.node, move.to());
                return;
            }
            checkHealing(from.node);
        }
        var isInPlace = from != null && from.node == move.to();
        require(isInPlace || rules.fitsZoneShare(shard, from, move.to()), "a zone gets no more than its share");
    }

    private void checkRemoval(SimulatedShard shard, Member from) {
        require(
                from.isLost || from.node.isDraining || shard.members.size() > cluster.copies,
                "only lost, drained and surplus replicas are removed");
        require(from.isLost || shard.members.size() > cluster.copiesMin(), "a removal keeps the minimum of copies");
        require(!from.isLive() || shard.liveCopies() > cluster.copiesMin(), "a removal keeps the live copies");
    }

    private void checkTarget(SimulatedShard shard, Transfer move) {
        var to = move.to();
        var member = shard.memberOn(to);
        require(member == null || (member.isLost && member == move.from()), "a node is a member only once");
        require(to.isReachable() && !to.isDraining, "a target responds and is not draining");
        require(!shard.failedTargetsUntil.containsKey(to.label), "failed targets are avoided");
        require(rules.hasRoom(to, shard, 0), "a target has disk space and heap");
    }

    private void checkConcurrentCopies(SimulatedShard shard, SimulatedNode to) {
        for (var other : cluster.shards) {
            if (other.move != null && other.move.to() != null && other.hasVisibleLeader()) {
                require(other.move.to() != to, "a node receives one copy at a time");
                for (var member : other.members) {
                    var shared = shard.memberOn(member.node);
                    require(!member.isLive() || shared == null || !shared.isLive(), "a node sends one copy at a time");
                }
            }
        }
    }

    private void checkHealing(SimulatedNode from) {
        require(rules.isOverdue(from), "a node is healed only after its grace period");
        require(
                !from.isUp && cluster.now - from.downSince >= Math.min(cluster.healAfter, 30),
                "a node is healed only if the shard's leader misses it too");
        require(!rules.isMoreThanAThirdAway(), "nothing is healed while more than a third of the nodes are away");
    }

    private void checkVoluntaryMove(SimulatedShard shard, SimulatedNode from, SimulatedNode to) {
        require(shard.liveCopies() == shard.members.size(), "a voluntary move needs all replicas up to date");
        var zoneGap = from.zone.equals(to.zone) ? 1 : shard.copiesIn(from.zone) - shard.copiesIn(to.zone);
        require(zoneGap >= 1, "a voluntary move does not make the zones less even");
        if (zoneGap == 1) {
            require(
                    rules.replicasAfterRunningMoves(from) - rules.replicasAfterRunningMoves(to) >= 2,
                    "balancing reduces a difference");
            for (var node : cluster.nodes) {
                require(
                        node.isReachable() || rules.isOverdue(node) || cluster.silence(node) >= 3600,
                        "nothing is balanced while a node is briefly away");
            }
        }
    }

    void checkAbort(SimulatedShard shard) {
        require(shard.move != null && shard.hasVisibleLeader(), "an abort needs a move and a leader");
        var move = shard.move;
        var isOld = cluster.now - move.beganAt() > 1800;
        var dependable = shard.members.stream()
                .filter(member -> member != move.from() && member.isLive() && member.node.isReachable())
                .count();
        var isUnsafe = move.to() == null && dependable < neededAfter(shard);
        require(isOld || isUnsafe || hasHopelessTarget(move, 100_000_000), "a healthy move is not aborted");
    }

    private int neededAfter(SimulatedShard shard) {
        return Math.max(cluster.copiesMin(), (shard.members.size() - 1) / 2 + 1);
    }

    /** Checks a state for which the planner has no step. */
    void checkRunningMoves() {
        for (var shard : cluster.shards) {
            if (shard.move != null && shard.hasVisibleLeader()) {
                require(!hasHopelessTarget(shard.move, 0), "a move with a hopeless target is aborted");
            }
        }
    }

    private boolean hasHopelessTarget(Transfer move, long reserveBytes) {
        var to = move.to();
        if (to == null) {
            return false;
        }
        var isFull = to.isReachable() && cluster.usedBytes(to) + reserveBytes >= SimulatedNode.DISK_BYTES;
        return to.isRemoved || to.isDraining || cluster.silence(to) > 30 || isFull;
    }

    void checkFinishedMove(SimulatedShard shard, int liveCopiesBefore) {
        require(
                shard.liveCopies() >= Math.min(liveCopiesBefore, cluster.copiesMin()),
                "no move reduces the live copies, other than surplus ones");
    }
}
