/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The command-line options for measuring the resource usage of a server that runs on this machine. */
final class ServerOptions {
    private static final Pattern PID = Pattern.compile("\\d{1,10}");

    @Option(
            names = "--server-pid",
            paramLabel = "[NAME=]PID",
            description = "ID of a server process whose CPU usage is reported. Repeatable; with NAME, applies only"
                    + " to that target")
    private List<String> pids = new ArrayList<>();

    @Option(
            names = "--server-data",
            paramLabel = "[NAME=]DIR",
            description = "Server data directory whose size is reported before and after each round."
                    + " Repeatable; with NAME, applies only to that target")
    private List<String> directories = new ArrayList<>();

    @Option(
            names = "--server-heap",
            description = "Report the live Java heap of the --server-pid processes before and after each round,"
                    + " using jcmd to force a garbage collection")
    private boolean heap;

    /**
     * Returns the probe for a target. Throws {@code IllegalArgumentException} or {@code IOException} if a process or
     * directory cannot be inspected.
     */
    ServerProbe probe(BenchTarget target) throws IOException {
        var probe = new ServerProbe(pids(target), directories(target), heap);
        if (heap && probe.pids().isEmpty()) {
            throw new IllegalArgumentException("--server-heap requires a --server-pid for target " + target.name());
        }
        ProcessUsage.of(probe.pids());
        return probe;
    }

    /** Returns the IDs of the processes whose CPU usage is attributed to a target. */
    private List<Long> pids(BenchTarget target) {
        var own = new ArrayList<Long>();
        for (var text : pids) {
            var pid = PerTargetOption.of(text);
            if (!PID.matcher(pid.value()).matches()) {
                throw new IllegalArgumentException("--server-pid=" + text + ", allowed: PID or NAME=PID");
            }
            if (pid.isFor(target)) {
                own.add(Long.valueOf(pid.value()));
            }
        }
        return own;
    }

    private List<Path> directories(BenchTarget target) {
        var own = new ArrayList<Path>();
        for (var text : directories) {
            var directory = PerTargetOption.of(text);
            if (!Files.isDirectory(Path.of(directory.value()))) {
                throw new IllegalArgumentException("--server-data=" + text + ", allowed: a directory, or NAME=DIR");
            }
            if (directory.isFor(target)) {
                own.add(Path.of(directory.value()));
            }
        }
        return own;
    }
}
