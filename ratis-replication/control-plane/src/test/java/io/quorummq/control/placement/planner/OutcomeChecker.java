/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import static io.quorummq.control.placement.planner.PlacementRules.require;

import io.quorummq.control.placement.planner.SimulatedShard.Member;
import java.util.HashMap;
import java.util.List;

/** Checks the state in which a simulated cluster has settled. */
final class OutcomeChecker {
    /** The planner may decline to fill the last bytes of a disk. */
    private static final long SPARE_BYTES = 100_000_000;

    private final SimulatedCluster cluster;
    private final PlacementRules rules;

    OutcomeChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.rules = new PlacementRules(cluster);
    }

    /** Checks that every possible repair was made although nodes are still dead or full, and the rest is explained. */
    void checkDamagedCluster() {
        var plan = Planner.preview(cluster.report());
        for (var shard : cluster.shards) {
            var lacksCopies = shard.liveCopies() < Math.min(cluster.copies, cluster.stayingNodes());
            if (shard.canCommit()) {
                checkNoRepairIsPossible(shard);
                require(!lacksCopies || plan.underReplicated().contains(shard.number), "missing copies are reported");
            }
            var isDraining = shard.count(member -> member.node.isDraining) > 0;
            if ((lacksCopies || isDraining) && plan.steps().isEmpty() && shard.move == null) {
                require(!plan.obstacles().isEmpty(), "an unmet need is explained");
            }
        }
    }

    private void checkNoRepairIsPossible(SimulatedShard shard) {
        require(shard.members.size() <= cluster.copies, "surplus copies are removed");
        if (shard.members.size() < Math.min(cluster.copies, cluster.stayingNodes())) {
            require(!hasTarget(shard, null), "missing copies are added");
        }
        for (var member : shard.members) {
            var isHealable = !member.node.isUp && rules.isOverdue(member.node) && !rules.isMoreThanAThirdAway();
            if (member.isLost || member.node.isDraining || isHealable) {
                require(!hasTarget(shard, member), "lost, dead and drained replicas are replaced");
            }
        }
    }

    private boolean hasTarget(SimulatedShard shard, Member from) {
        for (var node : cluster.nodes) {
            var member = shard.memberOn(node);
            var isFree = member == null || (member == from && member.isLost);
            if (isFree
                    && node.isUp
                    && !node.isDraining
                    && rules.hasRoom(node, shard, SPARE_BYTES)
                    && rules.fitsZoneShare(shard, from, node)) {
                return true;
            }
        }
        return false;
    }

    /** Checks for full copies, even zones and balanced counts once all nodes are healthy. */
    void checkRepairedCluster() {
        var staying = cluster.stayingNodes();
        var isDrainPossible = staying >= cluster.copiesMin();
        var evenSpread = rules.evenSpread();
        for (var shard : cluster.shards) {
            require(shard.liveCopies() == shard.members.size(), "all replicas are live");
            require(
                    shard.count(member -> !member.node.isDraining) == Math.min(cluster.copies, staying),
                    "each shard has the wanted copies");
            if (isDrainPossible) {
                require(shard.count(member -> member.node.isDraining) == 0, "draining nodes are empty");
                require(spread(shard).equals(evenSpread), "the zones are used evenly");
                checkBalance(shard);
            }
        }
        var plan = Planner.preview(cluster.report());
        require(plan.steps().isEmpty() && plan.underReplicated().isEmpty(), "a settled cluster has no plan");
        require(!isDrainPossible || plan.obstacles().isEmpty(), "a healthy cluster has no obstacles");
    }

    private static List<Integer> spread(SimulatedShard shard) {
        var copiesByZone = new HashMap<String, Integer>();
        shard.members.forEach(member -> copiesByZone.merge(member.node.zone, 1, Integer::sum));
        return copiesByZone.values().stream().sorted().toList();
    }

    private void checkBalance(SimulatedShard shard) {
        for (var to : cluster.nodes) {
            if (to.isDraining || shard.memberOn(to) != null) {
                continue;
            }
            var replicasMax = cluster.replicasOn(to) + 1;
            for (var member : shard.members) {
                var from = member.node;
                if (from.zone.equals(to.zone) || shard.copiesIn(to.zone) < shard.copiesIn(from.zone)) {
                    require(
                            cluster.replicasOn(from) <= replicasMax,
                            "counts differ by one unless zones prevent a move");
                }
            }
        }
    }
}
