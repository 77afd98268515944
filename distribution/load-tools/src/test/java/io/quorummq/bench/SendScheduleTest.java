/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SendScheduleTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void sendIsDueImmediatelyWithoutRateLimit() {
        assertThat(SendSchedule.unlimited().due(7, 123)).isEqualTo(123);
    }

    @Test
    void producersShareRateEvenlyWithStaggeredTimes() {
        var first = SendSchedule.share(0, 1000, 1, 0, 4);
        var third = SendSchedule.share(0, 1000, 1, 2, 4);

        assertThat(first.due(0, 99)).isZero();
        assertThat(first.due(250, 99)).isEqualTo(SECOND);
        assertThat(third.due(0, 99)).isEqualTo(2_000_000);
        assertThat(third.due(250, 99)).isEqualTo(SECOND + 2_000_000);
    }

    @Test
    void batchHasOneDueTimeForAllMessages() {
        var schedule = SendSchedule.share(0, 1600, 16, 0, 1);

        assertThat(schedule.due(100, 0)).isEqualTo(SECOND);
    }

    @Test
    void stallDoesNotShiftLaterDueTimes() {
        var schedule = SendSchedule.share(-5 * SECOND, 1, 1, 0, 1);

        assertThat(schedule.due(3, 100 * SECOND)).isEqualTo(-2 * SECOND);
    }
}
