/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.TestSeed;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the push retry schedules against CMQ's documentation. */
class RetryPolicyTest {
    private final long seed = TestSeed.get();
    private final Random random = new Random(seed);

    @Test
    void backoffRetriesThreeTimesAfterTenToTwentySeconds() {
        for (var failed = 1; failed <= 3; failed++) {
            assertThat(RetryPolicy.BACKOFF_RETRY.after(failed, random).orElseThrow())
                    .as("seed %s", seed)
                    .isBetween(Duration.ofSeconds(10), Duration.ofSeconds(20));
        }
        assertThat(RetryPolicy.BACKOFF_RETRY.after(4, random)).isEmpty();
    }

    @Test
    void exponentialDecayDoublesUpTo512SecondsForOneDay() {
        var waits = IntStream.rangeClosed(1, 200)
                .mapToObj(failed -> RetryPolicy.EXPONENTIAL_DECAY_RETRY.after(failed, random))
                .flatMap(Optional::stream)
                .map(Duration::toSeconds)
                .toList();

        assertThat(waits)
                .startsWith(1L, 2L, 4L, 8L, 16L, 32L, 64L, 128L, 256L, 512L, 512L)
                .hasSize(176);
        assertThat(waits.stream().mapToLong(Long::longValue).sum()).isBetween(84_000L, 87_000L);
    }
}
