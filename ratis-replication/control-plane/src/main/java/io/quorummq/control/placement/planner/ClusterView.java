/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import io.quorummq.control.placement.planner.ClusterState.DataShard;
import io.quorummq.control.placement.planner.ClusterState.Limits;
import io.quorummq.control.placement.planner.ClusterState.Replica;
import io.quorummq.control.placement.planner.ReplicaView.Health;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A {@link ClusterState} with its nodes and replicas linked, and the numbers of copies that follow from it. */
final class ClusterView {
    /** A new shard leader counts silences from zero, so it only has to confirm the planner's count for this long. */
    private static final Duration LEADER_CONFIRMATION_MAX = Duration.ofSeconds(30);

    private static final int EVERY_NODE_COPIES_MIN = 3;

    private final ClusterState state;
    private final Map<String, NodeView> nodesByLabel = new HashMap<>();
    private final List<NodeView> nodes = new ArrayList<>();
    private final List<NodeView> stayingNodes = new ArrayList<>();
    private final List<ShardView> shards = new ArrayList<>();

    ClusterView(ClusterState state) {
        this.state = state;
        for (var node : state.nodes()) {
            var view = new NodeView(state.limits(), node);
            nodesByLabel.put(node.label(), view);
            nodes.add(view);
            if (!node.isDraining()) {
                stayingNodes.add(view);
            }
        }
        for (var shard : state.shards()) {
            shards.add(link(shard));
        }
    }

    private ShardView link(DataShard shard) {
        var leader = shard.leader().orElse("");
        var leaving = shard.move().flatMap(ClusterState.RunningMove::from).orElse("");
        var replicas = new ArrayList<ReplicaView>(shard.replicas().size());
        for (var replica : shard.replicas()) {
            var node = nodesByLabel.get(replica.node());
            if (node == null) {
                replicas.add(new ReplicaView(NodeView.removed(limits(), replica.node()), Health.LOST, false));
                continue;
            }
            replicas.add(
                    new ReplicaView(node, health(replica, node), replica.node().equals(leader)));
            if (!replica.isLost()) {
                node.countReplica();
                if (replica.node().equals(leaving)) {
                    node.countDeparture();
                }
            }
        }
        shard.move()
                .flatMap(ClusterState.RunningMove::to)
                .flatMap(this::node)
                .ifPresent(target -> target.countArrival(shard.bytes()));
        return new ShardView(shard, replicas);
    }

    boolean isBackingUp() {
        return !state.backupWriters().isEmpty();
    }

    private Health health(Replica replica, NodeView node) {
        if (replica.isLost()) {
            return Health.LOST;
        }
        if (replica.isUpToDate()) {
            return Health.UP_TO_DATE;
        }
        var isMissedByLeader = replica.silence().compareTo(LEADER_CONFIRMATION_MAX) >= 0
                || replica.silence().compareTo(limits().healAfter()) >= 0;
        var isDead = isHealingEnabled() && node.isDead() && isMissedByLeader;
        return isDead ? Health.DEAD : Health.BEHIND;
    }

    Limits limits() {
        return state.limits();
    }

    Optional<NodeView> node(String label) {
        return Optional.ofNullable(nodesByLabel.get(label));
    }

    List<NodeView> nodes() {
        return nodes;
    }

    /** Returns the nodes that are not draining, whether or not they respond. */
    List<NodeView> stayingNodes() {
        return stayingNodes;
    }

    List<ShardView> shards() {
        return shards;
    }

    int configuredCopies() {
        return state.copies();
    }

    boolean isEveryNodeMode() {
        return state.copies() == ClusterState.EVERY_NODE;
    }

    /** Returns the number of replicas up to which copies are added. */
    int wantedCopies() {
        return Math.min(state.copies(), stayingNodes.size());
    }

    /** Returns the number of replicas below which no copy is removed. */
    int copiesMin() {
        return Math.min(isEveryNodeMode() ? EVERY_NODE_COPIES_MIN : state.copies(), nodes.size());
    }

    /** Returns whether there is no choice of nodes, because each one that stays must have every shard. */
    boolean needsEveryNode() {
        return state.copies() >= stayingNodes.size();
    }

    /** Returns whether enough copies and a majority remain if a replica is removed without a replacement. */
    boolean canSpare(ShardView shard, ReplicaView replica) {
        if (!replica.isUpToDate()) {
            return replica.isLost() || shard.intactCopies() > copiesMin();
        }
        var remaining = shard.count(other -> other.isDependable() && !other.equals(replica));
        return remaining >= copiesMin() && remaining * 2 > shard.replicas().size() - 1;
    }

    boolean isUnderReplicated(ShardView shard) {
        var keptDespiteDraining = Math.min(copiesMin(), shard.replicas().size());
        return shard.workingCopies() < Math.max(wantedCopies(), keptDespiteDraining);
    }

    /**
     * Returns the most replicas of a shard that one zone has when they are spread evenly. Zones that are away count, so
     * that an outage does not concentrate the copies in the other zones.
     */
    int zoneShare() {
        var nodesByZone = new HashMap<String, Integer>();
        stayingNodes.forEach(node -> nodesByZone.merge(node.zone(), 1, Integer::sum));
        var share = 0;
        var placed = 0;
        while (placed < wantedCopies()) {
            share++;
            for (int size : nodesByZone.values()) {
                placed += size >= share ? 1 : 0;
            }
        }
        return share;
    }

    boolean isHealingEnabled() {
        return !limits().healAfter().isZero();
    }

    /** Returns whether more than a third of the nodes with replicas are away, as in a network outage. */
    boolean hasWideOutage() {
        var holders = 0;
        var away = 0;
        for (var node : nodes) {
            if (node.hasReplicas()) {
                holders++;
                away += node.isAway() ? 1 : 0;
            }
        }
        return away * 3 > holders;
    }

    boolean hasRecentlyUnreachableNode() {
        return nodes.stream().anyMatch(NodeView::isRecentlyUnreachable);
    }
}
