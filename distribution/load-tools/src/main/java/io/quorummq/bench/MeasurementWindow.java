/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.io.IOException;
import java.util.List;
import java.util.OptionalDouble;

/**
 * The measurement window of one phase of a benchmark round. Counts and CPU time cover the period from opening to
 * closing, whereas latencies are collected until they are read.
 */
final class MeasurementWindow {
    private final String phase;
    private final RoundContext load;
    private final List<Long> serverPids;
    private final long began;
    private final RoundMetrics.Counts countsBefore;
    private final double clientBefore;
    private final double serverBefore;
    private double seconds;
    private RoundMetrics.Counts counts = new RoundMetrics.Counts(0, 0, 0);
    private double clientCpu;
    private double serverCpu;

    /** Opens the window and discards the latencies recorded so far. */
    MeasurementWindow(String phase, RoundContext load, List<Long> serverPids) throws IOException {
        this.phase = phase;
        this.load = load;
        this.serverPids = serverPids;
        this.clientBefore = clientCpuSeconds();
        this.serverBefore = ProcessUsage.of(serverPids).cpuSeconds();
        load.meter().clearLatencies();
        this.countsBefore = load.meter().counts();
        this.began = load.clock().now();
    }

    /**
     * Closes the window. Messages that were due within the window but complete later still contribute to the latencies.
     */
    void close() throws IOException {
        seconds = Math.max(1, load.clock().now() - began) / 1e9;
        counts = load.meter().counts().minus(countsBefore);
        serverCpu = ProcessUsage.of(serverPids).cpuSeconds() - serverBefore;
        clientCpu = clientCpuSeconds() - clientBefore;
    }

    PhaseMeasurements figures(BenchTarget target) {
        return new PhaseMeasurements(
                target.name(),
                load.pattern(),
                phase,
                seconds,
                counts,
                load.meter().confirmLatency().total(),
                load.meter().endToEndLatency().total(),
                serverPids.isEmpty() ? OptionalDouble.empty() : OptionalDouble.of(serverCpu),
                clientCpu);
    }

    private static double clientCpuSeconds() throws IOException {
        return ProcessUsage.of(List.of(ProcessHandle.current().pid())).cpuSeconds();
    }
}
