/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import io.quorummq.control.placement.planner.ReplicaView.Health;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Finds the changes that the shards need, whether or not they are possible now. */
final class NeedFinder {
    private final ClusterView cluster;
    private final int fewestReplicas;

    NeedFinder(ClusterView cluster) {
        this.cluster = cluster;
        var fewest = Integer.MAX_VALUE;
        for (var node : cluster.stayingNodes()) {
            fewest = Math.min(fewest, node.plannedReplicas());
        }
        this.fewestReplicas = fewest;
    }

    List<Need> find(Purpose purpose) {
        var needs = new ArrayList<Need>();
        for (var shard : cluster.shards()) {
            switch (purpose) {
                case REPLACE_LOST -> findLost(shard, needs);
                case HEAL -> findDead(shard, needs);
                case ADD_COPY -> findMissing(shard, needs);
                case DRAIN -> findDraining(shard, needs);
                case REMOVE_SURPLUS -> findSurplus(shard, needs);
                case SPREAD_ZONES -> findCrowdedZone(shard, needs);
                case BALANCE -> findCrowdedNodes(shard, needs);
            }
        }
        return needs;
    }

    private void findLost(ShardView shard, List<Need> needs) {
        for (var replica : shard.replicas()) {
            if (replica.isLost()) {
                needs.add(Need.of(Purpose.REPLACE_LOST, shard, replica, !hasEnoughCopiesWithout(shard, replica)));
            }
        }
    }

    private boolean hasEnoughCopiesWithout(ShardView shard, ReplicaView lost) {
        var staying =
                shard.count(replica -> !replica.isLost() && !replica.node().isDraining());
        var enough = lost.node().isDraining() ? cluster.copiesMin() : cluster.configuredCopies();
        return staying >= cluster.wantedCopies() || shard.intactCopies() >= enough;
    }

    private void findDead(ShardView shard, List<Need> needs) {
        for (var replica : shard.replicas()) {
            if (replica.health() == Health.DEAD) {
                needs.add(Need.of(Purpose.HEAL, shard, replica, shard.intactCopies() <= cluster.configuredCopies()));
            }
        }
    }

    private void findMissing(ShardView shard, List<Need> needs) {
        var members = cluster.isEveryNodeMode()
                ? shard.count(replica -> !replica.node().isDraining())
                : shard.replicas().size();
        if (members < cluster.wantedCopies()) {
            needs.add(Need.addition(shard));
        }
    }

    private void findDraining(ShardView shard, List<Need> needs) {
        for (var replica : shard.replicas()) {
            if (replica.node().isDraining() && !replica.isLost()) {
                needs.add(Need.of(Purpose.DRAIN, shard, replica, !cluster.canSpare(shard, replica)));
            }
        }
    }

    /** The worst replica can be spared, unless the planner misses several nodes that the shard's leader does not. */
    private void findSurplus(ShardView shard, List<Need> needs) {
        if (shard.replicas().size() > cluster.configuredCopies() && cluster.canSpare(shard, worstReplica(shard))) {
            needs.add(Need.of(Purpose.REMOVE_SURPLUS, shard, worstReplica(shard), false));
        }
    }

    private void findCrowdedZone(ShardView shard, List<Need> needs) {
        if (cluster.needsEveryNode()) {
            return;
        }
        var most = 0;
        for (var replica : shard.replicas()) {
            most = Math.max(most, shard.copiesIn(replica.node().zone()));
        }
        if (most < 2) {
            return;
        }
        for (var node : cluster.stayingNodes()) {
            if (shard.copiesIn(node.zone()) <= most - 2 && !shard.hasMemberOn(node)) {
                needs.add(Need.of(Purpose.SPREAD_ZONES, shard, worstReplica(shard), true));
                return;
            }
        }
    }

    /** A move across a difference of one would only swap the two counts, and could be reversed by the next step. */
    private void findCrowdedNodes(ShardView shard, List<Need> needs) {
        for (var replica : shard.replicas()) {
            if (!replica.node().isDraining() && replica.node().plannedReplicas() - fewestReplicas >= 2) {
                needs.add(Need.of(Purpose.BALANCE, shard, replica, true));
            }
        }
    }

    private static ReplicaView worstReplica(ShardView shard) {
        return Collections.min(
                shard.replicas(),
                Comparator.comparing(ReplicaView::health)
                        .thenComparing(ReplicaView::isDependable)
                        .thenComparingInt(
                                replica -> -shard.copiesIn(replica.node().zone()))
                        .thenComparingInt(replica -> -replica.node().plannedReplicas())
                        .thenComparing(ReplicaView::isLeader)
                        .thenComparing(replica -> replica.node().label()));
    }
}
