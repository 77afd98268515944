/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SilencesTest {
    private final ManualClock clock = new ManualClock();
    private final Silences silences = new Silences(clock);

    @Test
    void outageIsLongestTimeWithoutAcknowledgmentInRound() {
        silences.fault("kill-leader");
        after(1, Protocol.HTTP);
        after(3, Protocol.HTTP);
        after(2, Protocol.HTTP);
        silences.settle();

        assertThat(worst("kill-leader", Protocol.HTTP)).isEqualTo(Duration.ofSeconds(3));
    }

    @Test
    void acknowledgmentInFlightAtFaultDoesNotEndOutage() {
        silences.fault("kill-leader");
        after(0, Protocol.CORE);
        after(5, Protocol.CORE);
        silences.settle();

        assertThat(worst("kill-leader", Protocol.CORE)).isEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void outageOfUnavailableProtocolLastsUntilEndOfRound() {
        silences.fault("kill-all");
        after(4, Protocol.CORE);
        clock.passes(Duration.ofSeconds(2));
        silences.settle();

        assertThat(worst("kill-all", Protocol.AMQP)).isEqualTo(Duration.ofSeconds(6));
        assertThat(worst("kill-all", Protocol.CORE)).isEqualTo(Duration.ofSeconds(4));
    }

    @Test
    void timeOutsideRoundsIsNotCounted() {
        silences.fault("kill-leader");
        after(1, Protocol.values());
        silences.settle();
        clock.passes(Duration.ofHours(1));
        silences.settle();
        silences.fault("kill-leader");
        after(2, Protocol.values());
        silences.settle();

        assertThat(silences.rows())
                .contains(new Silences.Row(
                        "kill-leader", Protocol.AMQP, 2, Duration.ofSeconds(2), Duration.ofSeconds(2)));
    }

    @Test
    void nextFaultEndsPreviousRound() {
        silences.fault("storm");
        after(1, Protocol.values());
        silences.fault("storm");
        after(9, Protocol.values());
        silences.fault("storm");
        after(2, Protocol.values());
        silences.settle();

        assertThat(silences.rows())
                .contains(new Silences.Row("storm", Protocol.HTTP, 3, Duration.ofSeconds(2), Duration.ofSeconds(9)));
    }

    @Test
    void onlySendStartedAfterFaultProvesAvailability() {
        var before = clock.getAsLong();
        clock.passes(Duration.ofSeconds(1));
        var fault = clock.getAsLong();
        clock.passes(Duration.ofSeconds(1));

        silences.acknowledged(Protocol.HTTP, before, 1);
        silences.acknowledged(Protocol.CORE, clock.getAsLong(), 16);
        silences.acknowledged(Protocol.CORE, before, 1);

        assertThat(silences.notServedSince(fault)).containsExactly(Protocol.HTTP, Protocol.AMQP, Protocol.OPENWIRE);
        assertThat(silences.acknowledged()).isEqualTo(3);
        assertThat(silences.messages()).isEqualTo(18);
    }

    @Test
    void tableHasRowForEachFaultAndProtocol() {
        silences.fault("pause-leader");
        after(1, Protocol.values());
        silences.fault("kill-leader");
        after(2, Protocol.values());
        silences.settle();

        assertThat(silences.table().lines())
                .hasSize(1 + 2 * Protocol.values().length)
                .element(1)
                .asString()
                .startsWith("kill-leader ")
                .contains("http")
                .endsWith("2000 ms");
    }

    private void after(int seconds, Protocol... protocols) {
        clock.passes(Duration.ofSeconds(seconds));
        Stream.of(protocols).forEach(protocol -> silences.acknowledged(protocol, clock.getAsLong(), 1));
    }

    private Duration worst(String fault, Protocol protocol) {
        return silences.rows().stream()
                .filter(row -> row.fault().equals(fault) && row.protocol() == protocol)
                .findFirst()
                .orElseThrow()
                .worst();
    }
}
