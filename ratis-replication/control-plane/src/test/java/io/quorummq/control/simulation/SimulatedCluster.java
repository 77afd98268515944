/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.PlacementPolicy;
import io.quorummq.replication.store.Generation;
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
    private final Map<String, SimulatedGroup> groups = new TreeMap<>();
    private final int initialShards;

    SimulatedCluster(EventLoop loop) {
        this(loop, 3 + loop.below(3), 0);
    }

    /** Creates a cluster with the given number of shards, or for 0 with a random one. */
    SimulatedCluster(EventLoop loop, int nodeCount, int shards) {
        this.loop = loop;
        nodes = IntStream.rangeClosed(1, nodeCount)
                .mapToObj(number -> new SimulatedNode(this, "n" + number))
                .toList();
        network = new SimulatedNetwork(this);
        checker = new SafetyChecker(this);
        initialShards = shards > 0 ? shards : 1 + loop.below(3);
    }

    Layout initialLayout(Layout empty) {
        return empty.withPolicy(policy -> policy.withCopies(PlacementPolicy.COPIES_MIN))
                .withShardCount(initialShards, nodes.get(0).initialMembers());
    }

    SimulatedNode node(String label) {
        return nodes.get(Integer.parseInt(label.substring(1)) - 1);
    }

    SimulatedGroup group(int shard) {
        var layout = checker.layout();
        return group(
                shard,
                shard == 0 || shard >= layout.shardCount()
                        ? Generation.FIRST
                        : layout.dataShard(shard).generation());
    }

    /** Each recovery of a shard forms a new group. */
    SimulatedGroup group(int shard, Generation generation) {
        return groups.computeIfAbsent(shard + "/" + generation, key -> new SimulatedGroup(this, shard, generation));
    }

    List<SimulatedProcess> processes() {
        return nodes.stream().flatMap(node -> node.process().stream()).toList();
    }

    /** Returns the engines that clients can reach, which include those of deposed leaders. */
    List<SimulatedEngine> engines() {
        return nodes.stream()
                .filter(node -> group(0).configuration().includes(node.self().id()))
                .flatMap(node -> node.process().stream())
                .flatMap(process -> process.shards.all().stream())
                .flatMap(shard -> shard.serving().stream())
                .map(SimulatedEngine::of)
                .toList();
    }
}
