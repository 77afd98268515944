/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import static io.quorummq.core.artemis.engine.ForwardingShards.numbered;
import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.netty.handler.codec.mqtt.MqttVersion;
import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.ForwardingShards;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.RawMqttClient;
import io.quorummq.core.artemis.engine.RawProducer;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.artemis.engine.TestTopics;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.OutboxStatus;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.trace.TraceCursor;
import io.quorummq.core.trace.TraceDestination;
import io.quorummq.core.trace.TraceEvent;
import io.quorummq.core.trace.TraceQuery;
import io.quorummq.core.trace.TraceStage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what producers and the broker's own features can send to a name of another shard. */
final class OutboxTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String SETTINGS = """
            <address-setting match="far.declared.#"><auto-create-queues>false</auto-create-queues></address-setting>
            <address-setting match="expiring"><expiry-address>far-expired</expiry-address></address-setting>
            <address-setting match="failing">
              <dead-letter-address>far-dead</dead-letter-address>
              <auto-create-dead-letter-resources>true</auto-create-dead-letter-resources>
              <max-delivery-attempts>1</max-delivery-attempts>
            </address-setting>
            <address-setting match="far-tiny"><dead-letter-address>far-no-dlq</dead-letter-address></address-setting>
            </address-settings>
            <message-expiry-scan-period>50</message-expiry-scan-period>
            <diverts>
              <divert name="copy"><address>diverted</address><forwarding-address>far-copies</forwarding-address></divert>
            </diverts>
            """;

    private static ForwardingShards shards;
    private static ProtocolTestClients producers;
    private static ProtocolTestClients consumers;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        shards = new ForwardingShards(
                directory,
                home -> TestEngine.withBrokerXml(
                        home,
                        xml -> RawProducer.withProtocols(xml)
                                .replace("</address-settings>", SETTINGS)
                                .replace("<journal-file-size>1M", "<journal-file-size>10M")));
        // Without the check of remote sends, every rejection happens on the owner.
        shards.answersQueries = false;
        producers = new ProtocolTestClients(shards.source);
        consumers = new ProtocolTestClients(shards.owner);
    }

    @AfterAll
    static void stop() throws JMSException {
        producers.close();
        consumers.close();
        shards.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void largeBodyWaitsInAFileAndNotInMemory(Protocol protocol) throws Exception {
        var queue = "far-file-" + protocol;
        var body = "z".repeat((int) (Runtime.getRuntime().maxMemory() / 500));
        shards.network = ForwardingShards.Network.LOSING_REQUESTS;
        try (var session = producers.session(protocol, Session.SESSION_TRANSACTED)) {
            ForwardingShards.send(session, queue, List.of(body));
            session.rollback();
            ForwardingShards.send(session, queue, List.of(body));
            session.commit();

            shards.awaitError("the request was lost");
            await().atMost(PATIENCE).until(() -> shards.source.largeBodies().size() == 1);
        } finally {
            shards.network = ForwardingShards.Network.WORKING;
        }

        assertThat(shards.drain(queue, 1).equals(List.of(body))).isTrue();
        await().atMost(PATIENCE).until(() -> shards.source.largeBodies().isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void messagesArriveInOrderAndUnchanged(Protocol protocol) throws Exception {
        var queue = "far-" + protocol;
        var bodies = List.of("first", "x".repeat(150_000), "y".repeat(1_500_000), "last");
        var ids = new ArrayList<String>();
        try (var session = producers.session(protocol)) {
            var anonymous = session.createProducer(null);
            for (var body : bodies) {
                var message = session.createTextMessage(body);
                message.setIntProperty("length", body.length());
                message.setStringProperty("JMSXGroupID", "group");
                anonymous.send(session.createQueue(queue), message, DeliveryMode.NON_PERSISTENT, 7, 600_000);
                ids.add(message.getJMSMessageID());
            }
        }

        try (var session = consumers.session(protocol)) {
            var consumer = session.createConsumer(session.createQueue(queue));
            for (var i = 0; i < bodies.size(); i++) {
                var message = consumer.receive(PATIENCE.toMillis());
                assertThat(message.getBody(String.class).equals(bodies.get(i)))
                        .as("the body of message %d", i)
                        .isTrue();
                assertThat(message.getJMSMessageID()).isEqualTo(ids.get(i));
                assertThat(message.getIntProperty("length"))
                        .isEqualTo(bodies.get(i).length());
                assertThat(message.getStringProperty("JMSXGroupID")).isEqualTo("group");
                assertThat(message.getJMSPriority()).isEqualTo(7);
                assertThat(message.getJMSExpiration()).isEqualTo(message.getJMSTimestamp() + 600_000);
            }
        }
        assertThat(shards.source.gate(queue)).isNull();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(shards.source.largeBodies()).isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void onlyCommittedMessagesAreForwarded(Protocol protocol) throws Exception {
        var queue = "far-transacted-" + protocol;
        try (var session = producers.session(protocol, Session.SESSION_TRANSACTED)) {
            ForwardingShards.send(session, queue, List.of("rolled back"));
            session.rollback();
            ForwardingShards.send(session, queue, numbered("m", 300));
            session.commit();
        }

        assertThat(shards.drain(queue, 300)).isEqualTo(numbered("m", 300));
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void ownerAppliesTheDuplicateIdAndTheDelay(Protocol protocol) throws Exception {
        var queue = "far-once-" + protocol;
        shards.owner.create(queue, QueueAttributes.DEFAULT);
        sendOnce(consumers, protocol, queue, "local", "a");

        sendOnce(producers, protocol, queue, "duplicate of local", "a");
        sendOnce(producers, protocol, queue, "remote", "b");
        sendOnce(producers, protocol, queue, "duplicate of remote", "b");
        producers.send(protocol, queue, Session::createTextMessage, producer -> producer.setDeliveryDelay(3_600_000));

        await().atMost(PATIENCE).until(() -> shards.owner.counts(queue).delayed() == 1);
        assertThat(shards.drain(queue, 2)).containsExactly("local", "remote");
    }

    private static void sendOnce(ProtocolTestClients clients, Protocol protocol, String queue, String body, String id)
            throws JMSException {
        clients.send(protocol, queue, session -> {
            var message = session.createTextMessage(body);
            message.setStringProperty("_AMQ_DUPL_ID", id);
            return message;
        });
    }

    @Test
    void fullQueueDelaysOnlyItsOwnMessages() throws Exception {
        shards.owner.create("far-full", TestQueueAttributes.maxMessages(2));
        var queues = shards.source.used(ResourceLimit.QUEUES);

        shards.send("far-full", numbered("m", 5));
        producers.send(Protocol.CORE, "far-free", "not blocked");

        assertThat(consumers.receive(Protocol.CORE, "far-free")).isEqualTo("not blocked");
        await().atMost(PATIENCE).until(() -> shards.awaitError("10240").messages() == 3);
        assertThat(shards.awaitError("10240"))
                .extracting(OutboxStatus::address, OutboxStatus::shard)
                .containsExactly("far-full", 1);
        assertThat(shards.source.used(ResourceLimit.QUEUES)).isEqualTo(queues);
        assertThat(shards.source.broker().otherQueues()).isEmpty();
        assertThat(shards.owner.take("far-full", 5)).isEqualTo(numbered("m", 5));
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void rejectedMessagesBecomeDeadLettersWithTheReason(Protocol protocol) throws Exception {
        var small = "far-small-" + protocol;
        shards.owner.create(small, TestQueueAttributes.maxMessageBytes(1024));

        producers.send(protocol, "far.declared.missing", "for nobody");
        var missing = producers.receiveCmq("DLQ");
        producers.send(protocol, small, "x".repeat(200_000));
        producers.send(protocol, small, "fits");
        var tooLarge = producers.receiveCmq("DLQ");

        assertThat(missing.body()).isEqualTo("for nobody");
        assertThat(missing.deadLetter())
                .contains(new DeadLetter(
                        "far.declared.missing", "undeliverable to far.declared.missing: the queue does not exist"));
        assertThat(tooLarge.body().length()).isEqualTo(200_000);
        assertThat(tooLarge.deadLetter().orElseThrow().reason()).contains("exceed maximum message size");
        assertThat(shards.drain(small, 1)).containsExactly("fits");
    }

    @Test
    void rejectedMessageIsKeptEvenIfTheDeadLetterQueueIsMissing() throws Exception {
        shards.owner.create("far-tiny", TestQueueAttributes.maxMessageBytes(1024));

        producers.send(Protocol.CORE, "far-tiny", "x".repeat(2000));

        assertThat(shards.drain("far-no-dlq", 1)).containsExactly("x".repeat(2000));
    }

    @Test
    void deadLetterForAMissingQueueGoesToTheTenantsQueueAndKeepsItsSource() throws Exception {
        var policy = DeadLetterPolicy.byReceiveCount(new QueueName("far-deleted"), 1);
        shards.source.create("jobs", TestQueueAttributes.deadLetters(policy));
        producers.send(Protocol.CORE, "jobs", "poison");

        receiveAndRollBack("jobs");

        var letter = producers.receiveCmq("DLQ");
        assertThat(letter.body()).isEqualTo("poison");
        assertThat(letter.deadLetter().orElseThrow().sourceQueue()).isEqualTo("jobs");
        assertThat(letter.deadLetter().orElseThrow().reason()).startsWith("undeliverable to far-deleted");
    }

    private static void receiveAndRollBack(String queue) throws JMSException {
        try (var session = producers.session(Protocol.CORE, Session.SESSION_TRANSACTED)) {
            assertThat(session.createConsumer(session.createQueue(queue)).receive(PATIENCE.toMillis()))
                    .isNotNull();
            session.rollback();
        }
    }

    @Test
    void expiryDivertsAndDeadLettersOfBrokerXmlReachOtherShards() throws Exception {
        shards.owner.create("far-expired", QueueAttributes.DEFAULT);

        producers.send(
                Protocol.CORE,
                "expiring",
                session -> session.createTextMessage("expired"),
                producer -> producer.setTimeToLive(1));
        producers.send(Protocol.CORE, "diverted", "diverted");
        producers.send(Protocol.CORE, "failing", "failed");
        receiveAndRollBack("failing");

        assertThat(consumers.receiveCmq("far-expired").deadLetter()).contains(new DeadLetter("expiring", "expired"));
        assertThat(shards.drain("far-copies", 1)).containsExactly("diverted");
        await().atMost(PATIENCE).until(() -> shards.owner.gate("DLQ.failing") != null);
        assertThat(consumers.receive(Protocol.CORE, "far-dead::DLQ.failing")).isEqualTo("failed");
    }

    @Test
    void topicOfAnotherShardGetsMessagesOfAllProtocolsAndSendsCopiesBack() throws Exception {
        var topics = new TestTopics(shards.owner);
        topics.create("far-news");
        shards.source.create("subscribed", QueueAttributes.DEFAULT);
        topics.subscribe("far-news", "all", "subscribed");

        for (var protocol : List.of(Protocol.CORE, Protocol.AMQP)) {
            try (var session = producers.session(protocol)) {
                session.createProducer(session.createTopic("far-news"))
                        .send(session.createTextMessage(protocol.name()));
            }
        }
        try (var stomp = RawProducer.stomp(shards.source)) {
            stomp.write(RawProducer.stompSend("far-news", "STOMP"));
            assertThat(stomp.readStompFrame()).startsWith("RECEIPT");
        }
        try (var mqtt = new RawMqttClient(shards.source, RawMqttClient.clean(MqttVersion.MQTT_5, ""))) {
            mqtt.publish("far-news", "MQTT");
        }

        assertThat(shards.source.take("subscribed", 4)).containsExactly("CORE", "AMQP", "STOMP", "MQTT");
        assertThat(shards.owner.gate("far-news")).isNull();
    }

    @Test
    void mqttMessageIsRetainedByTheOwner() throws Exception {
        try (var publisher = new RawMqttClient(shards.source, RawMqttClient.clean(MqttVersion.MQTT_5, ""));
                var subscriber = new RawMqttClient(shards.owner, RawMqttClient.clean(MqttVersion.MQTT_5, ""))) {
            publisher.publish(RawMqttClient.message("far/state", 1, "on").retained(true));
            await().atMost(PATIENCE).until(() -> shards.owner.gate("$sys.mqtt.retain.far.state") != null);
            shards.awaitForwarded();

            subscriber.subscribe("far/state", 1);

            assertThat(subscriber.take()).isEqualTo("on");
            assertThat(shards.source.gate("$sys.mqtt.retain.far.state")).isNull();
        }
    }

    @Test
    void traceShowsWhereAMessageWasSent() throws Exception {
        shards.owner.create(
                "far-traced",
                AttributeChanges.none().with(QueueAttribute.TRACE, 1).applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT));

        producers.send(Protocol.AMQP, "far-traced", "hello");

        var query = new TraceQuery("", 0, Long.MAX_VALUE, 100, TraceCursor.FIRST);
        var queue = new TraceDestination("far-traced", false);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                now(shards.owner.broker().traces().find(queue, query))
                                        .events())
                        .extracting(TraceEvent::stage, TraceEvent::client, TraceEvent::detail)
                        .contains(tuple(TraceStage.FORWARDED, TestEngine.CREDENTIAL.secretId(), "from shard 0")));
    }
}
