/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.probe.DirectorySize;
import io.quorummq.probe.JavaHeap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Samples the memory and disk usage of a benchmarked server on this machine.
 *
 * @param pids the IDs of the server's processes
 * @param directories the server's data directories
 * @param heap whether to garbage-collect and measure the Java heaps of the processes
 */
record ServerProbe(List<Long> pids, List<Path> directories, boolean heap) {
    ServerProbe {
        pids = List.copyOf(pids);
        directories = List.copyOf(directories);
    }

    /**
     * Returns the server's current usage, or empty if only CPU usage was requested. Measuring the heaps pauses the
     * server for a garbage collection.
     */
    Optional<ServerUsageSnapshot> sample() throws IOException, InterruptedException {
        if (!heap && directories.isEmpty()) {
            return Optional.empty();
        }
        var heapBytes = OptionalLong.empty();
        if (heap) {
            long sum = 0;
            for (long pid : pids) {
                sum += new JavaHeap(pid).liveBytes();
            }
            heapBytes = OptionalLong.of(sum);
        }
        return Optional.of(new ServerUsageSnapshot(
                heapBytes, diskBytes(), ProcessUsage.of(pids).residentKilobytes()));
    }

    private OptionalLong diskBytes() throws IOException {
        if (directories.isEmpty()) {
            return OptionalLong.empty();
        }
        long sum = 0;
        for (var directory : directories) {
            sum += DirectorySize.of(directory);
        }
        return OptionalLong.of(sum);
    }
}
