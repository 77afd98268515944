/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.delay;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the assignment of messages to buckets and the times at which buckets are scanned. */
@LongGroup.Seeds
final class TimingWheelTest {
    private static final long NOON = Instant.parse("2026-03-01T12:00:30Z").toEpochMilli();

    @ParameterizedTest
    @CsvSource({
        "PT1S, minute",
        "PT59M, minute",
        "PT1H, hour",
        "PT23H59M, hour",
        "PT24H, day",
        "P90D, day",
        "P366D, day",
    })
    void ringIsChosenByDelay(Duration delay, String ring) {
        var bucket = TimingWheel.place(NOON + delay.toMillis(), NOON);

        assertThat(bucket.ring().name()).isEqualTo(ring);
        assertThat(bucket.isFine()).isEqualTo("minute".equals(ring));
        assertThat(TimingWheel.bucket(bucket.name())).contains(bucket);
    }

    @ParameterizedTest
    @CsvSource({"minute", "minute.", "minute.-1", "minute.01", "minute.90", "hour.28", "day.384", "week.1", "day.1.2"})
    void invalidNameHasNoBucket(String name) {
        assertThat(TimingWheel.bucket(name)).isEmpty();
    }

    /** Checks the guarantees that the code that moves messages relies on, for random times and delays. */
    @Test
    void everyMessageMovesToFinerRingsAndIsScannedInTime() {
        var seed = TestSeed.get();
        var random = new Random(seed);
        for (var i = 0; i < 20_000; i++) {
            var sent = NOON + random.nextInt(1 << 30);
            var due = sent
                    + 1
                    + (long) (random.nextDouble()
                            * random.nextDouble()
                            * Duration.ofDays(366).toMillis());
            var bucket = TimingWheel.place(due, sent);
            var moves = 0;
            while (!bucket.isFine()) {
                // The earliest scan is the one for the first message that the bucket can hold.
                var firstOfBucket =
                        due - Math.floorMod(due, bucket.ring().width().toMillis());
                var visit = Math.max(sent, bucket.visitAt(firstOfBucket));
                var next = TimingWheel.nextBucket(due, visit);
                assertThat(visit).as("seed %d: %s", seed, bucket).isLessThan(due);
                assertThat(next.ring().width()).isLessThan(bucket.ring().width());
                bucket = next;
                moves++;
            }
            assertThat(moves).as("seed %d", seed).isLessThanOrEqualTo(2);
            assertThat(bucket.visitAt(due)).isEqualTo(due - TimingWheel.READ_AHEAD.toMillis());
        }
    }

    @Test
    void aMessageOfALaterRoundStaysInItsBucket() {
        var due = NOON + Duration.ofDays(300).toMillis();
        var bucket = TimingWheel.place(due, NOON);

        assertThat(TimingWheel.nextBucket(due, NOON + Duration.ofDays(1).toMillis()))
                .isEqualTo(bucket);
    }
}
