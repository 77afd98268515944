/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.memory.MemoryAlarm.State;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class MemoryAlarmTest {
    private static final MemoryBudget BUDGET = new MemoryBudget(100);

    private long nanos;
    private final MemoryAlarm alarm = new MemoryAlarm(MemoryAlarmSettings.DEFAULT, BUDGET, () -> nanos);

    @Test
    void highEstimateOnlyRequestsMeasurement() {
        alarm.estimated(99);

        assertThat(alarm.state()).isEqualTo(State.CLEAR);
        assertThat(alarm.needsMeasurement()).isTrue();
    }

    @Test
    void throttlesThenRejectsAndClearsBelowTheLowerThreshold() {
        assertThat(after(0, 84)).isEqualTo(State.CLEAR);
        assertThat(after(1, 85)).isEqualTo(State.THROTTLING);
        assertThat(after(4, 85)).isEqualTo(State.THROTTLING);
        assertThat(after(1, 80)).isEqualTo(State.REJECTING);
        assertThat(after(60, 80)).isEqualTo(State.REJECTING);
        assertThat(after(1, 79)).isEqualTo(State.CLEAR);
        assertThat(after(1, 84)).isEqualTo(State.CLEAR);
        assertThat(after(1, 85)).isEqualTo(State.THROTTLING);
    }

    @Test
    void rejectsAtOnceWhenTheHeapIsNearlyExhausted() {
        assertThat(after(0, 92)).isEqualTo(State.REJECTING);
    }

    @Test
    void aDisabledAlarmIsNeverRaised() {
        var disabled = MemoryAlarm.disabled(BUDGET);

        disabled.measured(100);

        assertThat(disabled.isRaised()).isFalse();
        assertThat(disabled.needsMeasurement()).isFalse();
    }

    private State after(int seconds, long liveBytes) {
        nanos += Duration.ofSeconds(seconds).toNanos();
        alarm.measured(liveBytes);
        return alarm.state();
    }
}
