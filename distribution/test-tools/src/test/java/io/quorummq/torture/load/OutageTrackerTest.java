/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class OutageTrackerTest {
    private final ManualClock clock = new ManualClock();
    private final OutageTracker silences = new OutageTracker(clock);

    @Test
    void outageIsLongestTimeWithoutAcknowledgmentInRound() {
        silences.beginRound("kill-leader");
        after(1, LoadProtocol.HTTP);
        after(3, LoadProtocol.HTTP);
        after(2, LoadProtocol.HTTP);
        silences.endRound();

        assertThat(worst("kill-leader", LoadProtocol.HTTP)).isEqualTo(Duration.ofSeconds(3));
    }

    @Test
    void acknowledgmentInFlightAtFaultDoesNotEndOutage() {
        silences.beginRound("kill-leader");
        after(0, LoadProtocol.CORE);
        after(5, LoadProtocol.CORE);
        silences.endRound();

        assertThat(worst("kill-leader", LoadProtocol.CORE)).isEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void outageOfUnavailableProtocolLastsUntilEndOfRound() {
        silences.beginRound("kill-all");
        after(4, LoadProtocol.CORE);
        clock.advance(Duration.ofSeconds(2));
        silences.endRound();

        assertThat(worst("kill-all", LoadProtocol.AMQP)).isEqualTo(Duration.ofSeconds(6));
        assertThat(worst("kill-all", LoadProtocol.CORE)).isEqualTo(Duration.ofSeconds(4));
    }

    @Test
    void timeOutsideRoundsIsNotCounted() {
        silences.beginRound("kill-leader");
        after(1, LoadProtocol.values());
        silences.endRound();
        clock.advance(Duration.ofHours(1));
        silences.endRound();
        silences.beginRound("kill-leader");
        after(2, LoadProtocol.values());
        silences.endRound();

        assertThat(silences.rows())
                .contains(new OutageTracker.OutageStats(
                        "kill-leader", LoadProtocol.AMQP, 2, Duration.ofSeconds(2), Duration.ofSeconds(2)));
    }

    @Test
    void nextFaultEndsPreviousRound() {
        silences.beginRound("storm");
        after(1, LoadProtocol.values());
        silences.beginRound("storm");
        after(9, LoadProtocol.values());
        silences.beginRound("storm");
        after(2, LoadProtocol.values());
        silences.endRound();

        assertThat(silences.rows())
                .contains(new OutageTracker.OutageStats(
                        "storm", LoadProtocol.HTTP, 3, Duration.ofSeconds(2), Duration.ofSeconds(9)));
    }

    @Test
    void onlySendStartedAfterFaultProvesAvailability() {
        var before = clock.getAsLong();
        clock.advance(Duration.ofSeconds(1));
        var fault = clock.getAsLong();
        clock.advance(Duration.ofSeconds(1));

        silences.acknowledged(LoadProtocol.HTTP, before, 1);
        silences.acknowledged(LoadProtocol.CORE, clock.getAsLong(), 16);
        silences.acknowledged(LoadProtocol.CORE, before, 1);

        assertThat(silences.notServedSince(fault))
                .containsExactly(LoadProtocol.HTTP, LoadProtocol.AMQP, LoadProtocol.OPENWIRE);
        assertThat(silences.acknowledged()).isEqualTo(3);
        assertThat(silences.messages()).isEqualTo(18);
    }

    @Test
    void roundsOfSeveralTrackersAreCombinedByName() {
        var trackers = List.of(silences, new OutageTracker(clock), new OutageTracker(clock));
        trackers.get(0).beginRound("kill-leader");
        trackers.get(1).beginRound("elsewhere");
        trackers.get(2).beginRound("elsewhere");
        for (var tracker : trackers) {
            clock.advance(Duration.ofSeconds(1));
            tracker.endRound();
        }

        assertThat(OutageTracker.rowsOf(trackers))
                .filteredOn(row -> row.protocol() == LoadProtocol.CORE)
                .containsExactly(
                        new OutageTracker.OutageStats(
                                "elsewhere", LoadProtocol.CORE, 2, Duration.ofSeconds(3), Duration.ofSeconds(3)),
                        new OutageTracker.OutageStats(
                                "kill-leader", LoadProtocol.CORE, 1, Duration.ofSeconds(1), Duration.ofSeconds(1)));
    }

    @Test
    void tableHasRowForEachFaultAndProtocol() {
        silences.beginRound("pause-leader");
        after(1, LoadProtocol.values());
        silences.beginRound("kill-leader");
        after(2, LoadProtocol.values());
        silences.endRound();

        assertThat(silences.table().lines())
                .hasSize(1 + 2 * LoadProtocol.values().length)
                .element(1)
                .asString()
                .startsWith("kill-leader ")
                .contains("http")
                .endsWith("2000 ms");
    }

    private void after(int seconds, LoadProtocol... protocols) {
        clock.advance(Duration.ofSeconds(seconds));
        Stream.of(protocols).forEach(protocol -> silences.acknowledged(protocol, clock.getAsLong(), 1));
    }

    private Duration worst(String fault, LoadProtocol protocol) {
        return silences.rows().stream()
                .filter(row -> row.fault().equals(fault) && row.protocol() == protocol)
                .findFirst()
                .orElseThrow()
                .worst();
    }
}
