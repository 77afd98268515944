/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProcessorUsageTest {
    private final AtomicLong seconds = new AtomicLong();
    private final AtomicLong usedSeconds = new AtomicLong();

    @TempDir
    private Path root = Path.of("");

    @Test
    void withoutAQuotaAllProcessorsCount() {
        assertThat(afterTenSeconds(onFourProcessors(), 10)).isEqualTo(new ProcessorUsage.Percentages(25, 75));
    }

    @Test
    void theSmallestQuotaOfAControlGroupAndItsParentsCounts() throws IOException {
        write("proc/self/cgroup", "0::/pod/container");
        write("sys/fs/cgroup/cpu.max", "max 100000");
        write("sys/fs/cgroup/pod/cpu.max", "50000 100000");
        write("sys/fs/cgroup/pod/container/cpu.max", "200000 100000");

        assertThat(afterTenSeconds(onFourProcessors(), 4)).isEqualTo(new ProcessorUsage.Percentages(80, 20));
    }

    @Test
    void aContainerWithVersionOneControlGroupsHasItsQuotaAtTheTop() throws IOException {
        write("proc/self/cgroup", "5:cpuset:/docker/abc\n4:cpu,cpuacct:/docker/abc");
        write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "150000");
        write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");

        assertThat(afterTenSeconds(onFourProcessors(), 9)).isEqualTo(new ProcessorUsage.Percentages(60, 40));
    }

    @Test
    void processorsThatOtherProcessesUseAreNotSpare() throws IOException {
        write("proc/stat", "cpu  1 0 1 5000 70 0");
        var usage = onFourProcessors();
        write("proc/stat", "cpu  3601 0 1 5300 170 0");

        assertThat(afterTenSeconds(usage, 2)).isEqualTo(new ProcessorUsage.Percentages(5, 10));
    }

    private ProcessorUsage onFourProcessors() {
        return new ProcessorUsage(
                root, 4, () -> Duration.ofSeconds(usedSeconds.get()), () -> seconds.get() * 1_000_000_000);
    }

    private ProcessorUsage.Percentages afterTenSeconds(ProcessorUsage usage, long used) {
        seconds.addAndGet(10);
        usedSeconds.addAndGet(used);
        return usage.sample();
    }

    private void write(String name, String text) throws IOException {
        var file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text + "\n");
    }
}
