/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.snapshot.DiskSpace;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LogReadersTest {
    private static final long GIGABYTE = 1L << 30;

    private long nanos;
    private long logBytes;
    private long freeBytes = 100 * GIGABYTE;
    private final LogReaders readers =
            new LogReaders("0", () -> nanos, () -> logBytes, new DiskSpace(() -> freeBytes, GIGABYTE));

    @Test
    void slowestReaderLosesItsClaimWhenTheLogOutgrowsTheLimit() {
        readers.retain("slow", 10, GIGABYTE);
        readers.retain("fast", 90, GIGABYTE);
        assertThat(readers.limit(100)).isEqualTo(10);

        logBytes = GIGABYTE + 1;

        assertThat(readers.limit(100)).isEqualTo(90);
    }

    @Test
    void claimEndsBeforeProducersAreRejected() {
        readers.retain("standby", 10, GIGABYTE);

        freeBytes = GIGABYTE + (100 << 20);

        assertThat(readers.limit(100)).isEqualTo(100);
    }

    @Test
    void claimOfVanishedReaderEnds() {
        readers.retain("standby", 10, GIGABYTE);

        nanos += Duration.ofHours(25).toNanos();

        assertThat(readers.limit(100)).isEqualTo(100);
    }
}
