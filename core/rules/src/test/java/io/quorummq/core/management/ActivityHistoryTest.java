/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.management.ActivityHistory.Sample;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ActivityHistoryTest {
    private static final long STEP_MILLIS = 10_000;

    @Test
    void historyCoversOnlyTheGivenQueuesThatStillExist() {
        var history = new ActivityHistory(1 << 20);
        history.add(1000, Map.of(1L, counts(5), 2L, counts(100), 3L, counts(1000)));
        history.add(2000, Map.of(1L, counts(7), 2L, counts(100), 3L, counts(2000), 4L, counts(20)));
        history.add(3000, Map.of(1L, counts(2), 2L, counts(300), 4L, counts(30)));
        history.add(3000, Map.of());

        assertThat(history.of(Set.of(1L, 3L, 4L)))
                .containsExactly(
                        new Sample(1000, counts(5)), new Sample(2000, counts(27)), new Sample(3000, counts(32)));
    }

    @Test
    void idleQueuesTakeNoMemoryAndSamplesExpireAfterAnHour() {
        var history = new ActivityHistory(0);
        for (var step = 0; step <= 720; step++) {
            history.add(step * STEP_MILLIS, Map.of(1L, counts(9)));
        }

        assertThat(history.of(Set.of(1L))).hasSize(361).first().isEqualTo(new Sample(3_600_000, counts(9)));
    }

    @Test
    void busyQueuesLowerTheResolutionButKeepExactValuesAndMostOfTheHour() {
        var history = new ActivityHistory(104 * 1000);
        for (var step = 0; step <= 720; step++) {
            var now = counts(step);
            history.add(
                    step * STEP_MILLIS, LongStream.range(0, 50).boxed().collect(Collectors.toMap(id -> id, id -> now)));
            assertThat(history.changeCount()).isLessThanOrEqualTo(1000);
        }

        var samples = history.of(Set.of(7L));
        assertThat(samples)
                .hasSizeBetween(15, 21)
                .allSatisfy(sample -> assertThat(sample.counts()).isEqualTo(counts(sample.timeMillis() / STEP_MILLIS)));
        assertThat(samples.get(0).timeMillis()).isBetween(3_600_000L, 4_200_000L);
    }

    @Test
    void changesThatNeverFitLeaveOnlyTheLatestSample() {
        var history = new ActivityHistory(0);
        history.add(1000, Map.of(1L, counts(1)));
        history.add(2000, Map.of(1L, counts(2)));

        assertThat(history.of(Set.of(1L))).containsExactly(new Sample(2000, counts(2)));
    }

    private static ActivityCounts counts(long base) {
        return new ActivityCounts(base, 2 * base, 3 * base, 4 * base, 5 * base, 6 * base);
    }
}
