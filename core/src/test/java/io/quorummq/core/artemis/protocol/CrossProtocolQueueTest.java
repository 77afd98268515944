/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests message headers, properties and delivery semantics when a queue is used over several protocols. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CrossProtocolQueueTest {
    private static final List<Protocol> PROTOCOLS = List.of(Protocol.values());
    private static final Duration SHORT = Duration.ofSeconds(1);

    private TestEngine engine;
    private ProtocolTestClients clients;
    private int queues;

    @BeforeAll
    void open(@TempDir Path home) throws Exception {
        engine = TestEngine.inMemory(home);
        clients = new ProtocolTestClients(engine);
    }

    @AfterAll
    void close() throws Exception {
        clients.close();
        engine.close();
    }

    private String queue() {
        return queue(QueueAttributes.DEFAULT);
    }

    private String queue(QueueAttributes attributes) {
        var name = "shared-" + ++queues;
        engine.create(name, attributes);
        return name;
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void messageIdsAreAvailableOverBothCmqAndJms(Protocol protocol) throws Exception {
        var queue = queue();
        var id = engine.sendTo(queue, "from cmq", Duration.ZERO);
        var received = clients.receiveJms(protocol, queue, TextMessage.class);
        assertThat(received.getJMSMessageID()).startsWith("ID:");
        if (protocol == Protocol.AMQP) {
            assertThat(received.getJMSMessageID()).isEqualTo("ID:AMQP_ULONG:" + id);
        }

        clients.send(protocol, queue, "from jms");
        assertThat(clients.receiveCmq(queue).id().value()).isGreaterThan(id.value());
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void delayOfACmqMessageHidesItFromJms(Protocol protocol) throws Exception {
        var queue = queue();
        var sent = System.nanoTime();
        engine.sendTo(queue, "later", SHORT);

        assertThat(clients.isEmpty(protocol, queue)).isTrue();
        assertThat(clients.receive(protocol, queue)).isEqualTo("later");
        assertThat(Duration.ofNanos(System.nanoTime() - sent)).isGreaterThanOrEqualTo(SHORT);
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void deliveryDelayOfAJmsMessageHidesItFromCmq(Protocol protocol) throws Exception {
        var queue = queue();
        var sent = System.nanoTime();
        clients.send(
                protocol,
                queue,
                session -> session.createTextMessage("later"),
                producer -> producer.setDeliveryDelay(SHORT.toMillis()));

        assertThat(engine.receiveFrom(queue, 1, Duration.ZERO)).isEmpty();
        assertThat(engine.counts(queue).delayed()).isEqualTo(1);
        assertThat(engine.counts(queue).active()).isZero();
        assertThat(clients.receive(Protocol.CMQ, queue)).isEqualTo("later");
        assertThat(Duration.ofNanos(System.nanoTime() - sent))
                .isGreaterThanOrEqualTo(SHORT.minusMillis(50)); // The client's own clock computed the delivery time.
        assertThat(engine.counts(queue).delayed()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void cmqReceivesCountAsJmsDeliveries(Protocol protocol) throws Exception {
        var queue = queue(TestQueueAttributes.visibility(SHORT));
        engine.sendTo(queue, "again", Duration.ZERO);
        assertThat(engine.receiveFrom(queue, 1, Duration.ZERO))
                .extracting(Delivery::receiveCount)
                .containsExactly(1);

        var received = clients.receiveJms(protocol, queue, TextMessage.class);

        assertThat(received.getIntProperty("JMSXDeliveryCount")).isEqualTo(2);
        assertThat(received.getJMSRedelivered()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void jmsRollbacksCountAsCmqReceives(Protocol protocol) throws Exception {
        var queue = queue();
        clients.send(protocol, queue, "again");
        try (var session = clients.session(protocol, Session.SESSION_TRANSACTED);
                var consumer = session.createConsumer(session.createQueue(queue))) {
            for (int i = 0; i < 2; i++) {
                assertThat(consumer.receive(5000)).isNotNull();
                session.rollback();
            }
        }

        assertThat(clients.receiveCmq(queue).receiveCount()).isEqualTo(3);
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void enqueueTimeComesFromBrokerAndTimestampFromProducer(Protocol protocol) throws Exception {
        var queue = queue();
        var before = Instant.now().minusMillis(1);
        clients.send(protocol, queue, "timed");
        var received = clients.receiveCmq(queue);
        assertThat(received.enqueued()).isBetween(before, Instant.now());

        engine.sendTo(queue, "timed", Duration.ZERO);
        var message = clients.receiveJms(protocol, queue, TextMessage.class);
        assertThat(Instant.ofEpochMilli(message.getJMSTimestamp())).isBetween(before, Instant.now());
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void userPropertiesArePreservedAndInternalOnesAreHidden(Protocol from) throws Exception {
        for (var to : List.of(Protocol.CORE, Protocol.AMQP)) {
            var queue = queue();
            clients.send(from, queue, session -> {
                var message = session.createTextMessage("with properties");
                message.setStringProperty("name", "grün");
                message.setIntProperty("count", 7);
                message.setBooleanProperty("ok", true);
                message.setDoubleProperty("half", 0.5);
                message.setLongProperty("big", Long.MAX_VALUE);
                message.setJMSCorrelationID("correlated");
                message.setJMSType("kind");
                return message;
            });

            var received = clients.receiveJms(to, queue, TextMessage.class);

            assertThat(received.getStringProperty("name")).isEqualTo("grün");
            assertThat(received.getIntProperty("count")).isEqualTo(7);
            assertThat(received.getBooleanProperty("ok")).isTrue();
            assertThat(received.getDoubleProperty("half")).isEqualTo(0.5);
            assertThat(received.getLongProperty("big")).isEqualTo(Long.MAX_VALUE);
            assertThat(received.getJMSCorrelationID()).isEqualTo("correlated");
            assertThat(received.getJMSType()).isEqualTo("kind");
            assertThat(names(received))
                    .as("%s to %s", from, to)
                    .contains("name", "count", "ok", "half", "big")
                    .noneMatch(name -> name.contains("QMQ"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void cmqMessageExposesNoInternalPropertiesToJms(Protocol protocol) throws Exception {
        var queue = queue(TestQueueAttributes.visibility(SHORT));
        engine.sendTo(queue, "plain", SHORT);
        var received = clients.receiveJms(protocol, queue, TextMessage.class);
        assertThat(names(received)).noneMatch(name -> name.contains("QMQ"));
        assertThat(received.getJMSPriority()).isEqualTo(4);
        assertThat(received.getJMSDeliveryMode()).isEqualTo(DeliveryMode.PERSISTENT);
        assertThat(received.getJMSExpiration()).isZero();
    }

    private static List<String> names(Message message) throws Exception {
        var names = new ArrayList<String>();
        for (Object name : Collections.list((Enumeration<?>) message.getPropertyNames())) {
            names.add(String.valueOf(name));
        }
        return names;
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void groupedMessageTakenByCmqDoesNotStarveJms(Protocol protocol) throws Exception {
        var queue = queue();
        for (int i = 0; i < 6; i++) {
            var body = "grouped " + i;
            clients.send(protocol, queue, session -> {
                var message = session.createTextMessage(body);
                message.setStringProperty("JMSXGroupID", "g");
                return message;
            });
        }
        assertThat(clients.receive(Protocol.CMQ, queue)).isEqualTo("grouped 0");

        try (var session = clients.session(protocol);
                var consumer = session.createConsumer(session.createQueue(queue))) {
            for (int i = 1; i < 6; i++) {
                assertThat(((TextMessage) consumer.receive(5000)).getText()).isEqualTo("grouped " + i);
            }
        }
    }

    @Test
    void groupStaysWithItsJmsConsumerWhileCmqReceivesWait() throws Exception {
        var queue = queue();
        try (var first = clients.session(Protocol.CORE);
                var second = clients.session(Protocol.AMQP);
                var one = first.createConsumer(first.createQueue(queue));
                var two = second.createConsumer(second.createQueue(queue))) {
            for (int i = 0; i < 6; i++) {
                var body = "grouped " + i;
                clients.send(Protocol.AMQP, queue, session -> {
                    var message = session.createTextMessage(body);
                    message.setStringProperty("JMSXGroupID", "g");
                    return message;
                });
            }
            var byOne = drain(one);
            var byTwo = drain(two);

            assertThat(List.of(byOne.size(), byTwo.size())).containsExactlyInAnyOrder(6, 0);
        }
    }

    private static List<String> drain(MessageConsumer consumer) throws Exception {
        var drained = new ArrayList<String>();
        for (var message = consumer.receive(1000); message != null; message = consumer.receive(200)) {
            drained.add(((TextMessage) message).getText());
        }
        return drained;
    }

    @ParameterizedTest
    @ValueSource(strings = {"exclusive=true", "max-consumers=1"})
    void singleConsumerQueueServesCmqAndJmsInTurn(String parameter) throws Exception {
        var queue = "alone-" + ++queues;
        try (var session = clients.session(Protocol.CORE);
                var consumer = session.createConsumer(session.createQueue(queue + "?" + parameter))) {
            assertThat(consumer.receiveNoWait()).isNull();
        }
        for (int i = 0; i < 4; i++) {
            clients.send(Protocol.CORE, queue, "message " + i);
        }

        assertThat(clients.receive(Protocol.CMQ, queue)).isEqualTo("message 0");
        assertThat(clients.receive(Protocol.CORE, queue)).isEqualTo("message 1");
        assertThat(clients.receive(Protocol.CMQ, queue)).isEqualTo("message 2");
        assertThat(clients.receive(Protocol.AMQP, queue)).isEqualTo("message 3");
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void higherPriorityComesFirstOverEveryProtocol(Protocol protocol) throws Exception {
        for (var to : Protocol.values()) {
            var queue = queue();
            clients.send(protocol, queue, session -> session.createTextMessage("low"), p -> p.setPriority(1));
            clients.send(protocol, queue, session -> session.createTextMessage("high"), p -> p.setPriority(9));
            engine.sendTo(queue, "middle", Duration.ZERO);

            assertThat(List.of(clients.receive(to, queue), clients.receive(to, queue), clients.receive(to, queue)))
                    .containsExactly("high", "middle", "low");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void expiredMessageIsNotDeliveredOverCmq(Protocol protocol) throws Exception {
        var queue = queue();
        clients.send(protocol, queue, session -> session.createTextMessage("brief"), p -> p.setTimeToLive(100));
        await().pollDelay(Duration.ofMillis(150)).until(() -> true);
        clients.send(protocol, queue, "lasting");

        assertThat(clients.receive(Protocol.CMQ, queue)).isEqualTo("lasting");
        assertThat(engine.receiveFrom(queue, 1, Duration.ZERO)).isEmpty();
        await().untilAsserted(() -> {
            var counts = engine.counts(queue);
            assertThat(counts.active() + counts.leased()).isZero();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void consumersOfAllProtocolsShareQueueWithoutLossOrDuplicates(boolean grouped) throws Exception {
        var queue = queue();
        var total = 300;
        var got = new ConcurrentLinkedQueue<String>();
        var consumers = new ArrayList<CompletableFuture<Void>>();
        for (var protocol : Protocol.values()) {
            consumers.add(CompletableFuture.runAsync(() -> consume(protocol, queue, got, total)));
        }
        var sent = new ArrayList<String>();
        for (int i = 0; i < total; i++) {
            var body = "message " + i;
            sent.add(body);
            var group = "group " + i % 7;
            var protocol = PROTOCOLS.get(i % PROTOCOLS.size());
            if (grouped && protocol != Protocol.CMQ) {
                clients.send(protocol, queue, session -> {
                    var message = session.createTextMessage(body);
                    message.setStringProperty("JMSXGroupID", group);
                    return message;
                });
            } else {
                clients.send(protocol, queue, body);
            }
        }
        CompletableFuture.allOf(consumers.toArray(CompletableFuture[]::new)).join();

        assertThat(got).containsExactlyInAnyOrderElementsOf(sent);
    }

    private void consume(Protocol protocol, String queue, ConcurrentLinkedQueue<String> got, int total) {
        var end = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        try {
            if (protocol == Protocol.CMQ) {
                while (got.size() < total && System.nanoTime() < end) {
                    for (var one : engine.receiveFrom(queue, 3, Duration.ofMillis(200))) {
                        engine.delete(queue, one);
                        got.add(one.body());
                    }
                }
                return;
            }
            try (var session = clients.session(protocol);
                    var consumer = session.createConsumer(session.createQueue(queue))) {
                while (got.size() < total && System.nanoTime() < end) {
                    if (consumer.receive(200) instanceof TextMessage message) {
                        got.add(message.getText());
                    }
                }
            }
        } catch (Exception e) {
            throw new AssertionError(protocol + " failed", e);
        }
    }

    @Test
    void batchOfCmqMessagesIsDrainedByEveryProtocolInOrder() throws Exception {
        for (var protocol : Protocol.values()) {
            var queue = queue();
            var bodies = IntStream.range(0, 16).mapToObj(i -> "batch " + i).toList();
            for (var body : bodies) {
                engine.sendTo(queue, body, Duration.ZERO);
            }
            for (var body : bodies) {
                assertThat(clients.receive(protocol, queue)).isEqualTo(body);
            }
        }
    }
}
