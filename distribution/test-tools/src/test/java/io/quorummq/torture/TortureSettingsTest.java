/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.torture.fault.BacklogSize;
import io.quorummq.torture.fault.FaultCatalog;
import io.quorummq.torture.load.LoadDestinationKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The disks of the nodes have room for everything that a run stores. */
final class TortureSettingsTest {
    private static final int BODY_BYTES = 1 << 10;
    private static final int MIN_DISK_FREE_MEGABYTES = 256;

    @Test
    void diskHoldsTheBacklogInTheFilesAndInTheLog() {
        var backlog = new BacklogSize(10, 1L << 30, List.of(BODY_BYTES));

        assertThat(diskMegabytes(backlog, Duration.ofMinutes(1), 1, 1))
                .isGreaterThan(2 * 10_240 + MIN_DISK_FREE_MEGABYTES);
    }

    @Test
    void diskHoldsAllMessagesOfALongRun() {
        assertThat(diskMegabytes(BacklogSize.DEFAULT, Duration.ofHours(10), 1, 1024))
                .isGreaterThan(36_000 + MIN_DISK_FREE_MEGABYTES);
    }

    @Test
    void diskGrowsWithTheNumberOfRounds() {
        assertThat(diskMegabytes(BacklogSize.DEFAULT, Duration.ZERO, 10, 400))
                .isGreaterThan(diskMegabytes(BacklogSize.DEFAULT, Duration.ZERO, 1, 400));
    }

    @Test
    void diskSizeIsLimited() {
        assertThat(diskMegabytes(BacklogSize.DEFAULT, Duration.ofDays(7), 1, 100_000))
                .isEqualTo(256 << 10);
    }

    private static int diskMegabytes(BacklogSize backlog, Duration time, int rounds, int rate) {
        var faults = FaultCatalog.upTo(Duration.ofSeconds(10), backlog).all();
        var settings = new TortureSettings(
                Path.of("cluster"),
                3,
                1,
                false,
                1,
                faults,
                time,
                rounds,
                false,
                false,
                false,
                rate,
                LoadDestinationKind.ALL,
                BODY_BYTES,
                "256m",
                false,
                1500);
        return settings.diskMegabytes();
    }
}
