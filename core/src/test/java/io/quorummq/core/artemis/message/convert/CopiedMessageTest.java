/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.activemq.artemis.protocol.amqp.converter.AMQPMessageSupport;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.protonj2.client.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends an AMQP message without optional fields along each path on which the broker copies it, and restarts. */
@Timeout(120)
final class CopiedMessageTest {
    private static final String DIVERTS = """
            <diverts>
              <divert name="first"><address>source</address><forwarding-address>middle</forwarding-address>
                <exclusive>true</exclusive></divert>
              <divert name="second"><address>middle</address><forwarding-address>orders</forwarding-address>
                <exclusive>true</exclusive></divert>
            </diverts>
            <addresses>
              <address name="source"><anycast><queue name="source"/></anycast></address>
              <address name="middle"><anycast><queue name="middle"/></anycast></address>
              <address name="orders"><anycast><queue name="orders"/></anycast></address>
            """;
    private static final long TIME_TO_LIVE_MILLIS = 3_600_000;

    @Test
    void deadLetterFollowsTheExclusiveDivertsOfItsAddress(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.withBrokerXml(
                        home,
                        xml -> xml.replace("<addresses>", DIVERTS)
                                .replace(
                                        ">DLQ</dead-letter-address>",
                                        ">source</dead-letter-address><max-delivery-attempts>1</max-delivery-attempts>"));
                var connection = engine.core()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var queue = session.createQueue("work");
            session.createProducer(queue).send(session.createTextMessage("poison"));
            session.commit();

            assertThat(session.createConsumer(queue).receive(30_000)).isNotNull();
            session.rollback();

            assertThat(engine.take("orders", 1)).containsExactly("poison");
        }
    }

    @Test
    void expiredMessageHasTheTimeOfItsArrivalInTheExpiryQueue(@TempDir Path home) throws Exception {
        var clock = new SettableClock();
        try (var engine = TestEngine.withBrokerXml(
                        home, clock, xml -> xml.replace(">ExpiryQueue</expiry-address>", ">expired</expiry-address>"));
                var client = new AmqpClient(engine)) {
            var expired = engine.create("expired", TestQueueAttributes.rewind(Duration.ofHours(1)));
            for (var size : List.of(10, 200_000)) {
                assertThat(client.send("work", Message.create("x".repeat(size)).timeToLive(1))
                                .isAccepted())
                        .isTrue();
            }
            clock.advance(Duration.ofMinutes(10));
            var since = clock.instant();

            await().atMost(Duration.ofSeconds(30)).until(() -> {
                engine.gate("work").expireReferences();
                return engine.counts("expired").active() == 2;
            });
            engine.take("expired", 2);
            TestEngine.now(engine.broker().rewind(expired, since));

            assertThat(engine.take("expired", 2)).extracting(String::length).containsExactly(10, 200_000);
        }
    }

    /** Earlier releases have stored such messages, which is why this one bypasses the rules for producers. */
    @Test
    void storedRelativeDelayEndsInAPagingQueue(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            engine.create();
            engine.gate().getPagingStore().startPaging();
            engine.gate().getPagingStore().disableCleanup();
            var message = AMQPStandardMessage.createMessage(
                    0,
                    0,
                    null,
                    null,
                    null,
                    null,
                    Map.of(AMQPMessageSupport.SCHEDULED_DELIVERY_DELAY, 1500L),
                    null,
                    null,
                    new AmqpValue("late"));
            message.setDurable(true).setAddress("orders").reencode();
            var server = engine.server();

            server.getPostOffice()
                    .route(message.setMessageID(server.getStorageManager().generateID()), false);

            assertThat(engine.take("orders", 1)).containsExactly("late");
        }
    }

    @ParameterizedTest
    @CsvSource({"source, false", "orders, true", "source, true"})
    void copySurvivesARestartWithItsFields(String address, boolean isDelayed, @TempDir Path home) throws Exception {
        try (var engine = TestEngine.withBrokerXml(home, xml -> xml.replace("<addresses>", DIVERTS))) {
            // On a paging queue, every delayed message waits in a bucket.
            engine.gate().getPagingStore().startPaging();
            engine.sendTo("orders", "first", Duration.ZERO);
            var sizes = List.of(10, 200_000, 10, 200_000);
            try (var client = new AmqpClient(engine)) {
                for (var n = 0; n < sizes.size(); n++) {
                    var message = Message.create("x".repeat(sizes.get(n)))
                            .durable(n > 1)
                            .timeToLive(TIME_TO_LIVE_MILLIS)
                            .property("n", n);
                    if (isDelayed) {
                        message.annotation("x-opt-delivery-delay", 500L);
                    }
                    assertThat(client.send(address, message).isAccepted()).isTrue();
                }
            }
            var sentMillis = System.currentTimeMillis();
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> engine.counts("orders").active() == 1 + sizes.size());

            engine.restart();

            try (var clients = new ProtocolTestClients(engine)) {
                assertThat(clients.receive(Protocol.CORE, "orders")).isEqualTo("first");
                var received = new TreeMap<Integer, Integer>();
                for (var n = 0; n < sizes.size(); n++) {
                    var message = clients.receiveJms(Protocol.CORE, "orders", TextMessage.class);
                    received.put(message.getIntProperty("n"), message.getText().length());
                    assertThat(message.getJMSExpiration()).isBetween(sentMillis, sentMillis + TIME_TO_LIVE_MILLIS);
                }
                assertThat(received.values()).containsExactlyElementsOf(sizes);
            }
        }
    }
}
