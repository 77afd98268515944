/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.content.Journey.History;
import io.quorummq.queues.TestNode;
import io.quorummq.testing.LongGroup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a message that a client sends on is a new message, for each producer, forwarder and history. It also
 * copies messages by name between protocols, as integration frameworks do. List each new property that the broker adds
 * in {@code AddedFields}.
 *
 * <p>A failure is listed as {@code producer>forwarder>consumer@destination/history}, and that of a copy as
 * {@code producer>receiver+sender@destination/history}.
 */
@Tag("slow")
final class RoundTripTest {
    @TempDir
    Path directory;

    /** Each forwarder gets the messages of two producers with each of four histories. */
    @Test
    void forwardedMessageIsNewForEveryPairOfProtocols() throws Exception {
        var journeys = new ArrayList<Journey>();
        var histories = History.values();
        var origins = new ArrayList<>(Party.PROTOCOLS);
        for (var forwarder : Party.values()) {
            for (var i = 0; i < origins.size() / 2; i++) {
                var history = histories[(forwarder.ordinal() + 5 * i) % histories.length];
                journeys.add(new Journey(forwarder, history, List.copyOf(origins.subList(2 * i, 2 * i + 2))));
            }
            Collections.rotate(origins, 1);
        }
        journeys.removeIf(journey -> journey.forwarder() == Party.CORE_API && journey.history() == History.TOPIC);
        journeys.add(new Journey(Party.CORE_API, History.TOPIC, List.of(Party.CLASSIC, Party.QPID)));
        check(journeys, 2);
    }

    @Test
    @LongGroup.Clients
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void forwardedMessageIsNewInEveryCombination() throws Exception {
        var journeys = new ArrayList<Journey>();
        for (var forwarder : Party.values()) {
            for (var history : History.values()) {
                journeys.add(new Journey(forwarder, history, Party.PROTOCOLS));
            }
        }
        check(journeys, Party.PROTOCOLS.size());
    }

    private void check(List<Journey> journeys, int copiers) throws Exception {
        try (var node = new TestNode(directory, xml -> configure(xml, journeys))) {
            node.command("shard split --spread --yes --tenant=default --prefix=" + Journey.FAR);

            assertThat(new RoundTrips(node, copiers).run(journeys)).isEmpty();
        }
    }

    private static String configure(String xml, List<Journey> journeys) {
        var settings = journeys.stream().map(Journey::addressSettings).collect(joining());
        var diverts = journeys.stream().map(Journey::diverts).collect(joining());
        return xml.replace("CORE,AMQP;", "CORE,AMQP,OPENWIRE,STOMP,MQTT;")
                .replace("useEpoll=", "connectionTtl=3600000;amqpIdleTimeout=0;useEpoll=")
                .replace(
                        "</address-settings>",
                        settings + "</address-settings><diverts>" + diverts + "</diverts>"
                                + "<message-expiry-scan-period>200</message-expiry-scan-period>");
    }
}
