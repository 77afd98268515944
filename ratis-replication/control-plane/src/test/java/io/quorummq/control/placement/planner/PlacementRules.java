/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import io.quorummq.control.placement.planner.SimulatedShard.Member;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The conditions that the simulation's checks have in common, stated in terms of the cluster's actual state. */
final class PlacementRules {
    private final SimulatedCluster cluster;

    PlacementRules(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    static void require(boolean holds, String rule) {
        if (!holds) {
            throw new AssertionError("Violated rule: " + rule);
        }
    }

    boolean hasRoom(SimulatedNode node, SimulatedShard shard, long spareBytes) {
        var hasChoice = cluster.copies < cluster.stayingNodes();
        var limit = SimulatedNode.DISK_BYTES / 100 * (hasChoice ? SimulatedCluster.DISK_PERCENT_MAX : 100);
        var bytes = cluster.usedBytes(node) + shard.bytes + spareBytes;
        var replicas = cluster.replicasOn(node) + 1;
        for (var other : cluster.shards) {
            if (other.move != null && other.move.to() == node) {
                bytes += other.bytes;
                replicas++;
            }
        }
        return bytes <= limit && replicas <= node.replicasMax;
    }

    int replicasAfterRunningMoves(SimulatedNode node) {
        var replicas = cluster.replicasOn(node);
        for (var shard : cluster.shards) {
            if (shard.move != null) {
                var from = shard.move.from();
                replicas += shard.move.to() == node ? 1 : 0;
                replicas -= from != null && from.node == node && !from.isLost ? 1 : 0;
            }
        }
        return replicas;
    }

    boolean isOverdue(SimulatedNode node) {
        var grace = Math.max(cluster.healAfter, node.hasStoppedCleanly ? 3600 : 0);
        return cluster.healAfter > 0 && cluster.silence(node) >= grace;
    }

    boolean isMoreThanAThirdAway() {
        var holders = cluster.nodes.stream()
                .filter(node -> cluster.replicasOn(node) > 0)
                .toList();
        return holders.stream().filter(node -> !node.isReachable()).count() > holders.size() / 3.0;
    }

    /** Returns whether the target's zone stays within its share when a member, which may be null, moves there. */
    boolean fitsZoneShare(SimulatedShard shard, Member from, SimulatedNode to) {
        var others = shard.count(member -> member != from && !member.isLost && member.node.zone.equals(to.zone));
        return cluster.copies >= cluster.stayingNodes() || others < Collections.max(evenSpread());
    }

    /** Returns the sorted numbers of copies in the zones when each copy goes to the emptiest zone with a free node. */
    List<Integer> evenSpread() {
        var free = new HashMap<String, Integer>();
        cluster.nodes.stream().filter(node -> !node.isDraining).forEach(node -> free.merge(node.zone, 1, Integer::sum));
        Map<String, Integer> used = new HashMap<>();
        for (var i = Math.min(cluster.copies, cluster.stayingNodes()); i > 0; i--) {
            var zone = Collections.min(free.keySet(), (a, b) -> used.getOrDefault(a, 0) - used.getOrDefault(b, 0));
            used.merge(zone, 1, Integer::sum);
            free.compute(zone, (key, count) -> count == 1 ? null : count - 1);
        }
        return used.values().stream().sorted().toList();
    }
}
