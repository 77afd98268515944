/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Decides which nodes may receive a replica, and which of them are best. */
final class TargetSelector {
    private final ClusterView cluster;
    private final int zoneShare;

    TargetSelector(ClusterView cluster) {
        this.cluster = cluster;
        this.zoneShare = cluster.zoneShare();
    }

    /**
     * Returns the targets for a need, best first. A repair may use any suitable node if the best is busy. Other moves
     * wait for one of the best, so that the replica does not have to move again.
     */
    List<NodeView> targets(Need need) {
        var targets = new ArrayList<NodeView>();
        for (var node : cluster.stayingNodes()) {
            if (assess(need, node) == Verdict.SUITABLE) {
                targets.add(node);
            }
        }
        if (targets.size() > 1) {
            var placement =
                    Comparator.comparingInt(need::copiesStayingNear).thenComparingInt(NodeView::plannedReplicas);
            targets.sort(placement
                    .thenComparing(node -> !need.rebuildsInPlace(node))
                    .thenComparingLong(node -> -node.plannedFreeBytes())
                    .thenComparing(NodeView::label));
            if (!need.purpose().isRepair()) {
                var best = targets.get(0);
                targets.removeIf(node -> placement.compare(node, best) > 0);
            }
        }
        return targets;
    }

    /** Assesses a node that is not draining. */
    Verdict assess(Need need, NodeView node) {
        if (need.purpose() == Purpose.BALANCE && need.replicasOfSource() - node.plannedReplicas() < 2) {
            return Verdict.NO_IMPROVEMENT;
        }
        if (!need.rebuildsInPlace(node)) {
            if (need.shard().hasMemberOn(node)) {
                return Verdict.NO_IMPROVEMENT;
            }
            if (!isInSuitableZone(need, node)) {
                return Verdict.WRONG_ZONE;
            }
        }
        var capacity = assessCapacity(node, need.shard().bytes());
        if (capacity == Verdict.SUITABLE && need.shard().hasFailedToMoveTo(node)) {
            return Verdict.RECENTLY_FAILED;
        }
        return capacity;
    }

    private boolean isInSuitableZone(Need need, NodeView node) {
        var copies = need.copiesStayingNear(node);
        return switch (need.purpose()) {
            case SPREAD_ZONES -> copies < need.copiesStayingNear(need.source());
            case BALANCE -> copies <= need.copiesStayingNear(need.source());
            case REPLACE_LOST, HEAL, ADD_COPY, DRAIN, REMOVE_SURPLUS -> cluster.needsEveryNode() || copies < zoneShare;
        };
    }

    Verdict assessCapacity(NodeView node, long bytes) {
        if (node.isAway()) {
            return Verdict.AWAY;
        }
        if (!cluster.needsEveryNode() && !node.staysWithinDiskLimit(bytes)) {
            return Verdict.ABOVE_DISK_LIMIT;
        }
        if (!node.hasSpaceFor(bytes)) {
            return Verdict.NO_DISK_SPACE;
        }
        return node.hasHeapForReplica() ? Verdict.SUITABLE : Verdict.NO_HEAP;
    }

    /** Whether a node may receive a replica, or the first reason why it may not. */
    enum Verdict {
        SUITABLE,
        /** The node is already a member of the shard, or has too many replicas to improve the balance. */
        NO_IMPROVEMENT,
        WRONG_ZONE,
        AWAY,
        ABOVE_DISK_LIMIT,
        NO_DISK_SPACE,
        NO_HEAP,
        RECENTLY_FAILED
    }
}
