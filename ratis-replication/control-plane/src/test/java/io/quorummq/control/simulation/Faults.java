/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.layout.PlacementPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Injects random faults. Each ends by itself, except the loss of a node. */
record Faults(SimulatedCluster cluster, EventLoop loop) {
    void injectOne() {
        var node = loop.pick(cluster.nodes);
        var time = loop.chance(0.3) ? loop.millis(8000, 20_000) : loop.millis(100, 4000);
        var faults = List.<Map.Entry<String, Runnable>>of(
                Map.entry("crash", () -> crash(node, time)),
                Map.entry("crash soon", () -> crashSoon(node, time)),
                Map.entry("stop", () -> {
                    node.process().ifPresent(SimulatedProcess::stop);
                    loop.after(time.plusSeconds(3), node::start);
                }),
                Map.entry("pause", () -> node.process().ifPresent(process -> process.scheduler.pause(time))),
                Map.entry("isolate", () -> others(node).forEach(other -> cluster.network.cut(node, other, time))),
                Map.entry("cut a link of", () -> cluster.network.cut(node, loop.pick(others(node)), time)),
                Map.entry("fill the disk of", () -> {
                    node.setDiskFull(true);
                    loop.after(time, () -> {
                        node.setDiskFull(false);
                        node.start();
                    });
                }),
                Map.entry("slow down", () -> {
                    node.setApplyDelay(time.dividedBy(2));
                    loop.after(time, () -> node.setApplyDelay(Duration.ZERO));
                }),
                Map.entry("disturb all calls, also of", () -> {
                    cluster.network.setFaultRate(0.1);
                    loop.after(time, () -> cluster.network.setFaultRate(0));
                }),
                Map.entry("lose", () -> loseIfTolerable(node)));
        var fault = loop.pick(faults);
        loop.trace("FAULT " + fault.getKey() + " " + node + " for " + time.toMillis() + " ms");
        fault.getValue().run();
    }

    private List<SimulatedNode> others(SimulatedNode node) {
        return cluster.nodes.stream().filter(other -> other != node).toList();
    }

    private void crash(SimulatedNode node, Duration time) {
        node.crash();
        loop.after(time, node::start);
    }

    /** Crashes a node before one of its next commits or changes of files, or just after a commit. */
    void crashSoon(SimulatedNode node, Duration time) {
        node.process()
                .ifPresent(process -> process.scheduler.crashAfter(
                        1 + loop.below(loop.chance(0.5) ? 8 : 40), () -> crash(node, time)));
    }

    /** A founder without a copy cannot vote before it has heard from a leader, so until then its shard can spare no other. */
    private void loseIfTolerable(SimulatedNode node) {
        var layout = cluster.checker.layout();
        var areAllVoting = IntStream.range(0, layout.shardCount()).allMatch(shard -> {
            var configuration = cluster.group(shard).configuration();
            var members = configuration.members();
            return configuration.previous().isEmpty()
                    && members.size() >= PlacementPolicy.COPIES_MIN
                    && members.stream()
                            .allMatch(member -> cluster.node(member.label())
                                            .raftLogs
                                            .getOrDefault(
                                                    shard,
                                                    new RaftStorage(cluster.group(shard), member.id(), List.of()))
                                            .length
                                    > 0);
        });
        if (areAllVoting
                && layout.shardCount() > 1
                && layout.runningSplit().isEmpty()
                && cluster.nodes.stream().noneMatch(SimulatedNode::isLost)) {
            loop.trace(node + " is lost");
            node.lose();
        }
    }

    /** Ends all faults that can end. */
    void end() {
        cluster.network.heal();
        for (var node : cluster.nodes) {
            node.setDiskFull(false);
            node.setApplyDelay(Duration.ZERO);
            node.process().ifPresent(process -> process.scheduler.crashAfter(0, () -> {}));
            node.start();
        }
    }
}
