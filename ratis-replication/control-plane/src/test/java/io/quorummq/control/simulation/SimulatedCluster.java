/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.PlacementPolicy;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The nodes, the network and the Raft groups of one history. */
final class SimulatedCluster {
    final EventLoop loop;

    /** The shards whose engines fail to start. */
    final Set<Integer> unloadableShards = new HashSet<>();

    /** Whether the nodes try to raise the stored feature level. */
    boolean isUpgraded;

    final List<SimulatedNode> nodes;
    final SimulatedNetwork network;
    final SafetyChecker checker;
    private final Map<Integer, SimulatedGroup> groups = new TreeMap<>();
    private final int initialShards;

    SimulatedCluster(EventLoop loop) {
        this.loop = loop;
        nodes = IntStream.rangeClosed(1, 3 + loop.below(3))
                .mapToObj(number -> new SimulatedNode(this, "n" + number))
                .toList();
        network = new SimulatedNetwork(this);
        checker = new SafetyChecker(this);
        initialShards = 1 + loop.below(3);
    }

    Layout initialLayout(Layout empty) {
        return empty.withPolicy(policy -> policy.withCopies(PlacementPolicy.COPIES_MIN))
                .withShardCount(initialShards, nodes.get(0).initialMembers());
    }

    SimulatedNode node(String label) {
        return nodes.get(Integer.parseInt(label.substring(1)) - 1);
    }

    SimulatedGroup group(int shard) {
        return groups.computeIfAbsent(shard, number -> new SimulatedGroup(this, number));
    }

    List<SimulatedProcess> processes() {
        return nodes.stream().flatMap(node -> node.process().stream()).toList();
    }

    /** Returns the engines that clients can reach, which include those of deposed leaders. */
    List<SimulatedEngine> engines() {
        return processes().stream()
                .flatMap(process -> process.shards.all().stream())
                .flatMap(shard -> shard.serving().stream())
                .map(SimulatedEngine::of)
                .toList();
    }
}
