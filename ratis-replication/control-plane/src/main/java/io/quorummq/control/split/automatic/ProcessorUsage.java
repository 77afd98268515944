/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Measures how much of its processors this process uses. The JVM rounds a container's CPU quota up to whole processors,
 * so the quota is read from the control groups.
 */
final class ProcessorUsage {
    private static final double TICKS_PER_SECOND = 100;

    private final Path root;
    private final int processors;
    private final Supplier<Duration> processorTime;
    private final LongSupplier nanoTicker;
    private Reading last;

    /** See {@link io.quorummq.control.protocol.LoadReport}. */
    record Percentages(long busy, long spare) {}

    private record Reading(double seconds, double usedSeconds, double machineIdleSeconds) {}

    /**
     * Starts the first measurement.
     *
     * @param root the root of the file system
     * @param processorTime supplies the processor time that this process has used so far
     */
    ProcessorUsage(Path root, int processors, Supplier<Duration> processorTime, LongSupplier nanoTicker) {
        this.root = root;
        this.processors = processors;
        this.processorTime = processorTime;
        this.nanoTicker = nanoTicker;
        last = read();
    }

    static ProcessorUsage ofThisProcess(LongSupplier nanoTicker) {
        return new ProcessorUsage(
                Path.of("/"),
                Runtime.getRuntime().availableProcessors(),
                () -> ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO),
                nanoTicker);
    }

    /** Returns the usage since the previous call. */
    synchronized Percentages sample() {
        var now = read();
        var available = (now.seconds() - last.seconds()) * Math.min(processors, quota());
        var busy = (now.usedSeconds() - last.usedSeconds()) / available;
        var machineIdle = (now.machineIdleSeconds() - last.machineIdleSeconds()) / available;
        last = now;
        return new Percentages(
                percent(busy), percent(Double.isNaN(machineIdle) ? 1 - busy : Math.min(1 - busy, machineIdle)));
    }

    private static long percent(double share) {
        return Math.clamp(Math.round(100 * share), 0, 100);
    }

    private Reading read() {
        var total = words(root.resolve("proc/stat")); // cpu user nice system idle iowait ...
        return new Reading(
                nanoTicker.getAsLong() / 1e9,
                processorTime.get().toNanos() / 1e9,
                (number(total, 4) + number(total, 5)) / TICKS_PER_SECOND);
    }

    /** Returns the smallest quota of this process's control groups and their parents, in processors. */
    private double quota() {
        var smallest = Double.POSITIVE_INFINITY;
        for (var line : lines(root.resolve("proc/self/cgroup"))) {
            var parts = line.split(":", 3);
            if (parts.length == 3 && parts[1].matches("|(.*,)?cpu(,.*)?")) {
                var top = root.resolve(parts[1].isEmpty() ? "sys/fs/cgroup" : "sys/fs/cgroup/cpu");
                var group = Path.of(top.toString(), parts[2]);
                for (; group != null && group.startsWith(top); group = group.getParent()) {
                    smallest = Math.min(smallest, quotaOf(group));
                }
            }
        }
        return smallest;
    }

    private static double quotaOf(Path group) {
        var max = words(group.resolve("cpu.max"));
        var quota = max.isEmpty()
                ? number(words(group.resolve("cpu.cfs_quota_us")), 0)
                        / number(words(group.resolve("cpu.cfs_period_us")), 0)
                : number(max, 0) / number(max, 1);
        return quota > 0 ? quota : Double.POSITIVE_INFINITY;
    }

    /** Returns NaN unless the word exists and is a natural number. */
    private static double number(List<String> words, int index) {
        return index < words.size() && words.get(index).matches("[0-9]+")
                ? Double.parseDouble(words.get(index))
                : Double.NaN;
    }

    /** Returns the words in the first line of a file. */
    private static List<String> words(Path file) {
        var lines = lines(file);
        return lines.isEmpty() ? List.of() : List.of(lines.get(0).split(" +", -1));
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            return List.of(); // The system is not Linux, or has the other version of control groups.
        }
    }
}
