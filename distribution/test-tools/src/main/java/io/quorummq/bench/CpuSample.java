/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.localcluster.LocalNode;
import io.quorummq.localcluster.ProcessorLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The CPU time that the nodes of a cluster and this process have used so far, and the time for which the machine was idle, in seconds.
 *
 * @param periods the throttling statistics of each node; empty if the nodes have no quota
 */
record CpuSample(long nanos, List<Double> nodes, List<ProcessorLimit.Periods> periods, double generator, double idle) {
    private static final double TICKS_PER_SECOND = 100;
    private static final int IDLE = 4;
    private static final int IO_WAIT = 5;

    static CpuSample take(List<LocalNode> nodes, List<ProcessorLimit> quotas) throws IOException {
        var seconds = new ArrayList<Double>();
        for (var node : nodes) {
            seconds.add(ProcessUsage.of(List.of(node.pid())).cpuSeconds());
        }
        var periods = new ArrayList<ProcessorLimit.Periods>();
        for (var quota : quotas) {
            periods.add(quota.periods());
        }
        var machine = Files.readAllLines(Path.of("/proc/stat")).get(0).split(" +", -1);
        return new CpuSample(
                System.nanoTime(),
                seconds,
                periods,
                ProcessUsage.of(List.of(ProcessHandle.current().pid())).cpuSeconds(),
                (Long.parseLong(machine[IDLE]) + Long.parseLong(machine[IO_WAIT])) / TICKS_PER_SECOND);
    }

    Usage since(CpuSample earlier) {
        var seconds = (nanos - earlier.nanos) / 1e9;
        var cores = IntStream.range(0, nodes.size())
                .mapToObj(node -> (nodes.get(node) - earlier.nodes.get(node)) / seconds)
                .toList();
        var busiest = cores.indexOf(Collections.max(cores));
        var generatorCores = (generator - earlier.generator) / seconds;
        // In a container, the machine may have idle cores that these processes are not allowed to use.
        var allowed = Runtime.getRuntime().availableProcessors()
                - generatorCores
                - cores.stream().mapToDouble(Double::doubleValue).sum();
        return new Usage(
                cores,
                periods.isEmpty() ? 0 : periods.get(busiest).throttledShareSince(earlier.periods.get(busiest)),
                generatorCores,
                Math.max(0, Math.min(allowed, (idle - earlier.idle) / seconds)));
    }

    /**
     * The average CPU usage between two samples, in cores.
     *
     * @param throttledShare the share of the quota's periods in which the busiest node was throttled
     * @param spare the cores that the load generator could have used in addition
     */
    record Usage(List<Double> nodes, double throttledShare, double generator, double spare) {
        double busiestNode() {
            return Collections.max(nodes);
        }
    }
}
