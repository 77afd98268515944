/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A control group that limits the total CPU time of a set of processes, like the CPU limit of a container. */
final class ProcessorLimit implements AutoCloseable {
    private static final Path GROUPS = Path.of("/sys/fs/cgroup");
    private static final long PERIOD_MICROS = 100_000;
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

    /** Limits the given processes, and any that they start later, to the given number of CPUs. */
    static ProcessorLimit of(double processors, List<Long> processes) throws IOException {
        var before = currentGroup()
                .orElseThrow(() -> new IOException(
                        "no CPU control group is available on this machine, so the CPU time of the nodes cannot "
                                + "be limited"));
        var limited = Files.createTempDirectory(before, "quorummq-torture-");
        var limit = new ProcessorLimit(before, limited);
        try {
            var micros = Math.round(processors * PERIOD_MICROS);
            var ofOldKind = limited.resolve("cpu.cfs_quota_us");
            if (Files.exists(ofOldKind)) {
                write(limited.resolve("cpu.cfs_period_us"), Long.toString(PERIOD_MICROS));
                write(ofOldKind, Long.toString(micros));
            } else {
                write(limited.resolve("cpu.max"), String.format(Locale.ROOT, "%d %d", micros, PERIOD_MICROS));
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
}
