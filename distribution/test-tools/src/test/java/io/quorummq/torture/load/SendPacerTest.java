/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SendPacerTest {
    private static final long MILLISECOND = 1_000_000;

    private final ManualClock clock = new ManualClock();
    private final SendPacer pace = new SendPacer(100, clock);

    @Test
    void slotsAreSpacedAccordingToRate() {
        assertThat(pace.reserve(1)).isZero();
        assertThat(pace.reserve(1)).isEqualTo(10 * MILLISECOND);
        assertThat(pace.reserve(1)).isEqualTo(20 * MILLISECOND);
    }

    @Test
    void batchReservesSlotsForAllItsMessages() {
        assertThat(pace.reserve(16)).isZero();
        assertThat(pace.reserve(1)).isEqualTo(160 * MILLISECOND);
    }

    @Test
    void sendsMissedDuringOutageAreNotMadeUp() {
        assertThat(pace.reserve(1)).isZero();

        clock.advance(Duration.ofSeconds(30));

        assertThat(pace.reserve(1)).isZero();
        assertThat(pace.reserve(1)).isEqualTo(10 * MILLISECOND);
    }
}
