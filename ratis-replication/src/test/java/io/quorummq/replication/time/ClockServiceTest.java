/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class ClockServiceTest {
    private static final long NOON = 1_800_000_000_000L;

    private long term = 5;
    private final ClusterClock clock = new ClusterClock(() -> Instant.ofEpochMilli(NOON + 40_000), () -> 0);
    private final ClockService service = new ClockService("0", clock, () -> term);

    @Test
    void respondsWithTimeKnownBeforeRequest() {
        clock.observe(NOON);

        assertThat(ask(new ClockCall.ClockQuery(5, true, NOON + 10_000)))
                .isEqualTo(new NodeTime(false, NOON, NOON + 40_000));

        assertThat(ask(new ClockCall.ClockQuery(5, true, NOON + 10_000)))
                .isEqualTo(new NodeTime(true, NOON + 10_000, NOON + 40_000));
    }

    @Test
    void ignoresTimeOfLeaderThatHasNotSettledIt() {
        clock.observe(NOON);

        ask(new ClockCall.ClockQuery(5, false, NOON + 10_000));

        assertThat(ask(new ClockCall.ClockQuery(5, false, 0))).isEqualTo(new NodeTime(false, NOON, NOON + 40_000));
    }

    @Test
    void ignoresTimeOfLeaderFromEarlierTerm() {
        clock.observe(NOON);
        term = 6;

        ask(new ClockCall.ClockQuery(5, true, NOON + 10_000));

        assertThat(clock.millis()).isEqualTo(NOON);
        assertThat(clock.isRunning()).isFalse();
    }

    @Test
    void rejectsTruncatedRequest() {
        assertThat(service.call(new byte[3]))
                .failsWithin(Duration.ofSeconds(1))
                .withThrowableThat()
                .withCauseInstanceOf(PeerRejectedException.class)
                .withMessageContaining("3 bytes");
    }

    private NodeTime ask(ClockCall.ClockQuery question) {
        return ClockCall.decode(service.call(question.encode()).join());
    }
}
