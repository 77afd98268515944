/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FsyncTimesTest {
    private long now;
    private final FsyncTimes times = new FsyncTimes(() -> now);

    @Test
    void countsAllFsyncsAndSummarizesRecentOnes() {
        assertThat(times.summary()).isEqualTo(new FsyncTimes.Summary(0, 0, 0, 0));

        take(1_000_000);
        IntStream.rangeClosed(1, FsyncTimes.KEPT).forEach(this::take);

        assertThat(times.summary()).isEqualTo(new FsyncTimes.Summary(1_001, 500, 991, 1_000));
    }

    private void take(long nanos) {
        var fsync = times.time();
        now += nanos;
        fsync.stop();
    }
}
