/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class PaceTest {
    private static final long MILLISECOND = 1_000_000;

    private final ManualClock clock = new ManualClock();
    private final Pace pace = new Pace(100, clock);

    @Test
    void slotsAreSpacedAccordingToRate() {
        assertThat(pace.turn(1)).isZero();
        assertThat(pace.turn(1)).isEqualTo(10 * MILLISECOND);
        assertThat(pace.turn(1)).isEqualTo(20 * MILLISECOND);
    }

    @Test
    void batchReservesSlotsForAllItsMessages() {
        assertThat(pace.turn(16)).isZero();
        assertThat(pace.turn(1)).isEqualTo(160 * MILLISECOND);
    }

    @Test
    void sendsMissedDuringOutageAreNotMadeUp() {
        assertThat(pace.turn(1)).isZero();

        clock.passes(Duration.ofSeconds(30));

        assertThat(pace.turn(1)).isZero();
        assertThat(pace.turn(1)).isEqualTo(10 * MILLISECOND);
    }
}
