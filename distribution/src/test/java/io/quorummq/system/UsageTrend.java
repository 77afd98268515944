/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import io.quorummq.localcluster.LocalNode;
import io.quorummq.probe.DirectorySize;
import io.quorummq.probe.JavaHeap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Samples what all nodes use together, and compares the last quarter of the samples with the second. */
final class UsageTrend {
    static final int SAMPLES_MIN = 4;

    private static final double GROWTH_MAX = 1.1;

    private final long heapMegabytes;
    private final Map<String, List<Long>> series = new TreeMap<>();
    private Duration cpuBefore = Duration.ZERO;
    private long messagesBefore;

    /** Each node must have a heap of this size, all of it resident. */
    UsageTrend(long heapMegabytes) {
        this.heapMegabytes = heapMegabytes;
    }

    void begin(List<LocalNode> nodes, long messages) {
        cpuBefore = cpuOf(nodes);
        messagesBefore = messages;
    }

    /** Takes a sample, whose CPU time is that since {@link #begin}. */
    Map<String, Long> end(List<LocalNode> nodes, long messages) throws IOException, InterruptedException {
        var sample = new TreeMap<String, Long>();
        sample.put(
                "CPU microseconds per message",
                cpuOf(nodes).minus(cpuBefore).toNanos() / 1000 / (messages - messagesBefore));
        for (var node : nodes) {
            var process = Path.of("/proc", Long.toString(node.pid()));
            sample.merge("live heap KB", new JavaHeap(node.pid()).liveBytes() >> 10, Long::sum);
            sample.merge("native MB", (status(process, "VmRSS:") >> 10) - heapMegabytes, Long::sum);
            sample.merge("threads", status(process, "Threads:"), Long::sum);
            sample.merge("disk MB", DirectorySize.of(node.data()) >> 20, Long::sum);
            try (var files = Files.list(process.resolve("fd"))) {
                sample.merge("file descriptors", files.count(), Long::sum);
            }
        }
        sample.forEach((name, value) ->
                series.computeIfAbsent(name, first -> new ArrayList<>()).add(value));
        return sample;
    }

    private static Duration cpuOf(List<LocalNode> nodes) {
        return nodes.stream()
                .map(node -> ProcessHandle.of(node.pid())
                        .flatMap(process -> process.info().totalCpuDuration())
                        .orElseThrow())
                .reduce(Duration.ZERO, Duration::plus);
    }

    private static long status(Path process, String key) throws IOException {
        return Files.readAllLines(process.resolve("status")).stream()
                .filter(line -> line.startsWith(key))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    /** Returns the median of each figure in each quarter of the run. */
    Map<String, List<Long>> quarters() {
        var medians = new TreeMap<String, List<Long>>();
        series.forEach((name, values) -> medians.put(
                name,
                IntStream.range(0, 4)
                        .mapToObj(quarter ->
                                values.subList(values.size() * quarter / 4, values.size() * (quarter + 1) / 4))
                        .map(part -> part.stream().sorted().toList().get(part.size() / 2))
                        .toList()));
        return medians;
    }

    /** Returns the {@link #quarters} of the figures that have not leveled off. */
    Map<String, List<Long>> growth() {
        var grown = quarters();
        grown.values().removeIf(medians -> medians.get(3) <= medians.get(1) * GROWTH_MAX);
        return grown;
    }
}
