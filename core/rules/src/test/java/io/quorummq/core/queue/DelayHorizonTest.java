/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class DelayHorizonTest {
    private static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");

    private final List<Long> buckets = new ArrayList<>();

    @Test
    void everyMessageIsInOneHorizon() {
        wait(Duration.ofMinutes(-5));
        wait(Duration.ofSeconds(59));
        wait(Duration.ofMinutes(1));
        wait(Duration.ofMinutes(59));
        wait(Duration.ofHours(1));
        wait(Duration.ofDays(1));
        wait(Duration.ofDays(29));
        wait(Duration.ofDays(30));
        wait(Duration.ofDays(300));

        assertThat(DelayHorizon.classify(NOW, 7, buckets.size(), this::between))
                .isEqualTo(Map.of(
                        DelayHorizon.MEMORY, 7L,
                        DelayHorizon.MINUTE, 2L,
                        DelayHorizon.HOUR, 2L,
                        DelayHorizon.DAY, 1L,
                        DelayHorizon.MONTH, 2L,
                        DelayHorizon.LATER, 2L));
    }

    @Test
    void messagesBeingReadFromBucketCountAsDueWithinAMinute() {
        wait(Duration.ofDays(2));

        assertThat(DelayHorizon.classify(NOW, 0, 5, this::between))
                .containsEntry(DelayHorizon.MINUTE, 4L)
                .containsEntry(DelayHorizon.MONTH, 1L);
    }

    @Test
    void concurrentlyChangingCountIsNeverNegative() {
        assertThat(DelayHorizon.classify(NOW, 0, 1, (from, until) -> 5)).containsEntry(DelayHorizon.MINUTE, 0L);
    }

    private void wait(Duration delay) {
        buckets.add(NOW.plus(delay).toEpochMilli());
    }

    private long between(long from, long until) {
        return buckets.stream().filter(due -> due >= from && due < until).count();
    }
}
