/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import io.quorummq.control.placement.planner.SimulatedShard.Member;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Sets up a random cluster, and subjects it to faults and operator commands. */
final class SimulatedEvents {
    private static final int NODES_MIN = 4;
    private static final int NODES_MAX = 15;
    private static final int SHARDS_MAX = 15;
    private static final List<Integer> COPIES =
            List.of(3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 1, 2, 4, 5, ClusterState.EVERY_NODE);
    private static final List<Integer> HEAL_AFTER_SECONDS = List.of(600, 600, 600, 60, 10, 7200, 0);

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final List<Consumer<SimulatedNode>> events;
    private int nodesCreated;

    /** Zero if each node is its own zone. */
    private int zones;

    SimulatedEvents(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.random;
        this.events = List.of(
                node -> node.stop(cluster.now, false),
                node -> node.stop(cluster.now, false),
                node -> node.stop(cluster.now, true),
                node -> node.cutOff(cluster.now),
                node -> node.isDraining = !node.isDraining && cluster.stayingNodes() > 1,
                node -> node.foreignBytes = SimulatedNode.DISK_BYTES / 100 * (60 + random.nextInt(41)),
                node -> node.replicasMax = random.nextInt(6),
                this::loseZone,
                this::recoverZone,
                this::replace,
                this::remove,
                node -> cluster.nodes.forEach(SimulatedNode::recover),
                node -> addNode(),
                node -> addShard(),
                node -> assignZones(),
                node -> cluster.copies = pick(COPIES),
                node -> cluster.isPaused = !cluster.isPaused && random.nextBoolean(),
                node -> cluster.plannerSince = cluster.now,
                node -> pick(cluster.shards).leader = null,
                node -> pick(pick(cluster.shards).members).isLagging = true,
                node -> pick(pick(cluster.shards).members).isLost = true,
                node -> toggleSplit(pick(cluster.shards)),
                node -> failMove(pick(cluster.shards)));
    }

    void createCluster() {
        cluster.copies = pick(COPIES);
        cluster.healAfter = pick(HEAL_AFTER_SECONDS);
        cluster.failingMovesPercent = random.nextInt(20);
        for (var i = random.nextInt(NODES_MIN, NODES_MAX + 1); i > 0; i--) {
            addNode();
        }
        assignZones();
        for (var i = random.nextInt(1, SHARDS_MAX + 1); i > 0; i--) {
            addShard();
        }
    }

    void injectEvent() {
        pick(events).accept(pick(cluster.nodes));
        for (var shard : cluster.shards) {
            if (shard.leader != null || random.nextBoolean()) {
                cluster.elect(shard);
            }
        }
    }

    /** Ends everything that passes by itself. Dead nodes, full disks and small heaps remain. */
    void stopFaults() {
        cluster.isPaused = false;
        cluster.failingMovesPercent = 0;
        cluster.shards.forEach(shard -> shard.isSplitting = false);
        cluster.nodes.stream().filter(node -> node.isUp).forEach(SimulatedNode::recover);
    }

    /** Repairs all nodes, and restores the shards that have lost their majority for good. */
    void repairEverything() {
        for (var node : cluster.nodes) {
            node.recover();
            node.foreignBytes = 0;
            node.replicasMax = SHARDS_MAX;
        }
        for (var shard : cluster.shards) {
            if (shard.count(Member::isRunning) * 2 <= shard.members.size()) {
                shard.members.clear();
                shard.members.add(new Member(pick(cluster.nodes)));
                shard.move = null;
            }
            cluster.elect(shard);
        }
    }

    private void addNode() {
        if (cluster.nodes.size() < NODES_MAX) {
            var label = "n" + ++nodesCreated;
            cluster.nodes.add(new SimulatedNode(label, zones == 0 ? label : "z" + random.nextInt(zones)));
        }
    }

    private void assignZones() {
        zones = random.nextInt(3) == 0 ? 0 : random.nextInt(1, 6);
        var isEven = random.nextBoolean();
        for (var i = 0; i < cluster.nodes.size(); i++) {
            var node = cluster.nodes.get(i);
            node.zone = zones == 0 ? node.label : "z" + (isEven ? i % zones : random.nextInt(zones));
        }
    }

    private void addShard() {
        if (cluster.shards.size() == SHARDS_MAX) {
            return;
        }
        var shard = new SimulatedShard(cluster.shards.size() + 1, random.nextLong(10_000_000_000L));
        var labels = new HashSet<String>();
        cluster.nodes.forEach(node -> labels.add(node.label));
        for (var label : Planner.nodesForNewShard(cluster.report(), shard.bytes, labels)) {
            shard.members.add(new Member(cluster.node(label)));
        }
        cluster.shards.add(shard);
        cluster.elect(shard);
    }

    private void loseZone(SimulatedNode example) {
        nodesInZoneOf(example).forEach(node -> node.stop(cluster.now, false));
    }

    private void recoverZone(SimulatedNode example) {
        nodesInZoneOf(example).forEach(SimulatedNode::recover);
    }

    private List<SimulatedNode> nodesInZoneOf(SimulatedNode example) {
        var nodes = new ArrayList<>(cluster.nodes);
        nodes.removeIf(node -> !node.zone.equals(example.zone));
        return nodes;
    }

    private void replace(SimulatedNode node) {
        loseReplicas(node);
        node.recover();
        node.foreignBytes = 0;
    }

    private void remove(SimulatedNode node) {
        if (cluster.nodes.size() > NODES_MIN && cluster.stayingNodes() > 1) {
            loseReplicas(node);
            node.stop(cluster.now, false);
            node.isRemoved = true;
            cluster.nodes.remove(node);
        }
    }

    private void loseReplicas(SimulatedNode node) {
        for (var shard : cluster.shards) {
            var member = shard.memberOn(node);
            if (member != null) {
                member.isLost = true;
            }
        }
    }

    private static void toggleSplit(SimulatedShard shard) {
        shard.isSplitting = !shard.isSplitting && shard.move == null;
    }

    private void failMove(SimulatedShard shard) {
        if (shard.move != null) {
            cluster.abort(shard);
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
