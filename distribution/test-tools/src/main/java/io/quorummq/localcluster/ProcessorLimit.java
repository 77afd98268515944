/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;

/** A control group that limits the total CPU time of a set of processes, like the CPU limit of a container. */
public final class ProcessorLimit implements AutoCloseable {
    /** The period that container runtimes use. */
    static final Duration USUAL_PERIOD = Duration.ofMillis(100);

    private static final Path GROUPS = Path.of("/sys/fs/cgroup");

    private static final String MEMBERS = "cgroup.procs";

    private final Path before;
    private final Path limited;

    private ProcessorLimit(Path before, Path limited) {
        this.before = before;
        this.limited = limited;
    }

    static Optional<String> missing() {
        return currentGroup()
                        .filter(group -> Files.isWritable(group.resolve(MEMBERS)))
                        .isPresent()
                ? Optional.empty()
                : Optional.of("cannot create a control group with a CPU limit");
    }

    /** Limits the given processes, and any that they start later, to the given number of CPUs in each period. */
    static ProcessorLimit of(double processors, Duration period, List<Long> processes) throws IOException {
        var before = currentGroup()
                .orElseThrow(() -> new IOException(
                        "no CPU control group is available on this machine, so the CPU time of the nodes cannot "
                                + "be limited"));
        var limited = Files.createTempDirectory(before, "quorummq-torture-");
        var limit = new ProcessorLimit(before, limited);
        try {
            var periodMicros = TimeUnit.MICROSECONDS.convert(period);
            var micros = Math.round(processors * periodMicros);
            var ofOldKind = limited.resolve("cpu.cfs_quota_us");
            if (Files.exists(ofOldKind)) {
                write(limited.resolve("cpu.cfs_period_us"), Long.toString(periodMicros));
                write(ofOldKind, Long.toString(micros));
            } else {
                write(limited.resolve("cpu.max"), String.format(Locale.ROOT, "%d %d", micros, periodMicros));
            }
            for (var process : processes) {
                write(limited.resolve(MEMBERS), process.toString());
            }
            return limit;
        } catch (IOException | RuntimeException e) {
            limit.close();
            throw e;
        }
    }

    /** Returns this process's control group (cgroup v1 or v2), if CPU limits can be set on its children. */
    private static Optional<Path> currentGroup() {
        try {
            for (var line : Files.readAllLines(Path.of("/proc/self/cgroup"), UTF_8)) {
                var parts = line.split(":", 3);
                var within = parts[2].substring(1);
                if (Arrays.asList(parts[1].split(",", -1)).contains("cpu")) {
                    return Optional.of(GROUPS.resolve("cpu").resolve(within));
                }
                var group = GROUPS.resolve(within);
                var passedOn = group.resolve("cgroup.subtree_control");
                if (parts[1].isEmpty()
                        && Files.exists(passedOn)
                        && Files.readString(passedOn, UTF_8).matches("(?s).*\\bcpu\\b.*")) {
                    return Optional.of(group);
                }
            }
        } catch (IOException notLinux) {
            return Optional.empty();
        }
        return Optional.empty();
    }

    private static void write(Path file, String text) throws IOException {
        Files.writeString(file, text, UTF_8);
    }

    /** Returns how many periods with any work have passed, and in how many of them the processes were throttled. */
    public Periods periods() throws IOException {
        var statistics = new Properties();
        try (var reader = Files.newBufferedReader(limited.resolve("cpu.stat"), UTF_8)) {
            statistics.load(reader);
        }
        return new Periods(
                Long.parseLong(statistics.getProperty("nr_periods", "0")),
                Long.parseLong(statistics.getProperty("nr_throttled", "0")));
    }

    /**
     * Removes the limit by moving the processes back to their previous group. Processes that have exited are skipped.
     */
    @Override
    public void close() throws IOException {
        for (var process : Files.readAllLines(limited.resolve(MEMBERS), UTF_8)) {
            if (ProcessHandle.of(Long.parseLong(process)).isPresent()) {
                write(before.resolve(MEMBERS), process);
            }
        }
        Files.delete(limited);
    }

    /** See {@link #periods}. */
    public record Periods(long total, long throttled) {
        /** Returns the share of the periods since the earlier reading in which the processes used up their quota. */
        public double throttledShareSince(Periods earlier) {
            return (double) (throttled - earlier.throttled) / Math.max(1, total - earlier.total);
        }
    }
}
