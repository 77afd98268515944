/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.consensus.HaltHandler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DiskSpaceMonitorTest {
    private final List<String> happened = new ArrayList<>();
    private final HaltHandler halt = DiskSpaceMonitor.interceptDiskFull(
            (code, reason, cause) -> happened.add("halted " + code), () -> happened.add("full"));

    @Test
    void diskFullWriteDoesNotHaltProcess() {
        halt.halt(
                HaltHandler.APPLY_FAILED,
                "entry 7",
                new IllegalStateException(new IOException("No space left on device")));

        assertThat(happened).containsExactly("full");
    }

    @Test
    void checksMoreOftenWhenFreeSpaceIsLow() {
        assertThat(DiskSpaceMonitor.pauseMillis(1L << 40)).isEqualTo(1000);
        assertThat(DiskSpaceMonitor.pauseMillis(4L << 30)).isEqualTo(512);
        assertThat(DiskSpaceMonitor.pauseMillis(-1)).isEqualTo(100);
    }

    @Test
    void otherWriteFailuresHaltProcess() {
        halt.halt(HaltHandler.LOG_FAILED, "entry 7", new IOException("Input/output error"));
        halt.halt(HaltHandler.LOG_FAILED, "the group was closed", null);

        assertThat(happened).containsExactly("halted 71", "halted 71");
    }

    @Test
    void failedFsyncHaltsProcessEvenWhenDiskIsFull() {
        var failure = new IOException("No space left on device");
        failure.setStackTrace(new StackTraceElement[] {
            new StackTraceElement("sun.nio.ch.FileDispatcherImpl", "force0", null, -2),
            new StackTraceElement("sun.nio.ch.FileChannelImpl", "force", null, -1)
        });

        halt.halt(HaltHandler.LOG_FAILED, "entry 7", failure);

        assertThat(happened).containsExactly("halted 71");
    }
}
