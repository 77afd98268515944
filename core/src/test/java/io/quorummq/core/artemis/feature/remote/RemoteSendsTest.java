/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import static io.quorummq.core.artemis.feature.remote.RemoteConsumersTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.ForwardingShards;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a send to another shard fails, or becomes a half message, as a local one does. */
final class RemoteSendsTest {
    private static final String SETTINGS = """
            <address-setting match="*.declared.#"><auto-create-queues>false</auto-create-queues></address-setting>
            <address-setting match="*.limited.#"><max-size-bytes>1000</max-size-bytes><address-full-policy>FAIL</address-full-policy></address-setting>
            </address-settings>""";

    private static LinkedShards shards;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        shards = LinkedShards.start(
                directory,
                home -> TestEngine.withBrokerXml(home, xml -> xml.replace("</address-settings>", SETTINGS)),
                "far");
        shards.requestMax = Duration.ofMinutes(5);
    }

    @AfterEach
    void restoreDefaults() {
        shards.network = (from, to, request, deliver) -> deliver.get();
    }

    @AfterAll
    static void stop() {
        shards.close();
    }

    private static Connection connect(String protocol) throws JMSException {
        return protocol.equals("core")
                ? shards.shard(0).core()
                : shards.shard(0).amqp();
    }

    private static void send(Session session, String queue, String text) throws JMSException {
        ForwardingShards.send(session, queue, List.of(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void slowOwnerStillRejectsASend(String protocol) throws Exception {
        var name = "far-slow-" + protocol;
        shards.shard(1).create(name, TestQueueAttributes.maxMessageBytes(1024));
        try (var connection = connect(protocol)) {
            var session = connection.createSession();
            var queue = session.createQueue(name);
            var late = CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
            shards.network = (from, to, request, deliver) -> late.thenCompose(passed -> deliver.get());

            assertThatThrownBy(() -> session.createProducer(queue).send(session.createTextMessage("x".repeat(2000))))
                    .hasMessageContaining("exceed maximum message size");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void producerOfAMissingQueueIsRejectedUntilItExists(String protocol) throws Exception {
        var name = "far.declared." + protocol;
        try (var connection = connect(protocol)) {
            var session = connection.createSession();
            assertThatThrownBy(() -> session.createProducer(session.createQueue(name)))
                    .isInstanceOf(InvalidDestinationException.class);

            shards.shard(1).create(name, QueueAttributes.DEFAULT);
            send(session, name, "accepted at once");
        }
        assertThat(shards.shard(1).take(name, 1)).containsExactly("accepted at once");
    }

    @Test
    void anonymousProducerLearnsOfAMissingQueueAndCreatesNothing() throws Exception {
        try (var connection = connect("amqp")) {
            var session = connection.createSession();
            var producer = session.createProducer(null);

            assertThatThrownBy(() -> producer.send(session.createQueue("far.declared.none"), session.createMessage()))
                    .hasMessageContaining("the queue does not exist");
            session.createProducer(session.createQueue("far.unused"));
        }
        assertThat(shards.shard(1).server().locateQueue("far.unused")).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void oversizedMessageIsRejectedAndFailsItsTransaction(String protocol) throws Exception {
        var name = "far-small-" + protocol;
        shards.shard(1).create(name, TestQueueAttributes.maxMessageBytes(1024));
        try (var connection = connect(protocol)) {
            assertThatThrownBy(() -> send(connection.createSession(), name, "x".repeat(300_000)))
                    .hasMessageContaining("exceed maximum message size");
            var transacted = connection.createSession(Session.SESSION_TRANSACTED);

            assertThatThrownBy(() -> {
                        ForwardingShards.send(transacted, name, List.of("rolled back", "x".repeat(2000)));
                        transacted.commit();
                    })
                    .isInstanceOf(JMSException.class);
            send(connection.createSession(), name, "fits");
        }
        assertThat(shards.shard(1).take(name, 1)).containsExactly("fits");
        eventually(() -> assertThat(shards.shard(0).largeBodies()).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void queueTakesExactlyAsManyMessagesAsItHasRoomFor(String protocol) throws Exception {
        var name = "far-short-" + protocol;
        shards.shard(1).create(name, TestQueueAttributes.maxMessages(3));
        try (var connection = connect(protocol)) {
            var session = connection.createSession();
            ForwardingShards.send(session, name, List.of("1", "2", "3"));

            assertThatThrownBy(() -> send(session, name, "4")).hasMessageContaining("at most 3 in queue " + name);
            assertThat(shards.shard(1).take(name, 3)).containsExactly("1", "2", "3");
            send(session, name, "5");
        }
    }

    @Test
    void sendsAreAcceptedWhileTheOwnerIsSilent() throws Exception {
        shards.network = (from, to, request, deliver) -> CompletableFuture.failedFuture(new IOException("lost"));
        try (var connection = connect("amqp")) {
            send(connection.createSession(), "far.declared.silent", "kept");
        }
        assertThat(shards.shard(0).take("DLQ", 1)).contains("kept");
    }

    @Test
    void messagesThatWereConfirmedBeforeTheUpgradeAreNotDropped() throws Exception {
        var owner = shards.shard(1).server();
        var disabled = QueueConfiguration.of("far-disabled").setRoutingType(RoutingType.ANYCAST);
        owner.createQueue(QueueConfiguration.of(disabled).setEnabled(false));
        owner.createQueue(QueueConfiguration.of("far-filtered")
                .setRoutingType(RoutingType.ANYCAST)
                .setFilterString("a = 1"));
        shards.shard(0).featureLevel(FeatureLevel.FORWARDED_DROPS - 1);
        try (var connection = connect("core")) {
            send(connection.createSession(), "far-disabled", "waiting");
            send(connection.createSession(), "far-filtered", "unmatched");
        } finally {
            shards.shard(0).featureLevel(FeatureLevel.FORWARDED_DROPS);
        }

        assertThat(shards.shard(0).take("DLQ", 1)).contains("unmatched");
        eventually(() -> assertThat(shards.shard(0).broker().outboxes())
                .anyMatch(outbox -> outbox.lastError().orElse("").contains("is disabled")));
        owner.updateQueue(disabled.setEnabled(true));
        assertThat(shards.shard(1).take("far-disabled", 1)).containsExactly("waiting");
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void repeatedTransactionStoresNothingTwiceWhileTheOwnerIsSilent(String protocol) throws Exception {
        var name = "far-repeated-" + protocol;
        shards.shard(1).create(name, QueueAttributes.DEFAULT);
        try (var connection = connect(protocol)) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            commitWithId(session, name, "first", List.of("without id"));
            shards.network = (from, to, request, deliver) -> CompletableFuture.failedFuture(new IOException("lost"));

            assertThatThrownBy(() -> commitWithId(session, name, "first", List.of("without id")))
                    .hasMessageContaining("Repeat the transaction");
            commitWithId(session, name, "first", List.of());
            commitWithId(session, name, "second", List.of());
        }

        assertThat(shards.shard(1).take(name, 3)).containsExactly("without id", "first", "second");
    }

    private static void commitWithId(Session session, String queue, String id, List<String> others)
            throws JMSException {
        ForwardingShards.send(session, queue, others);
        var message = session.createTextMessage(id);
        message.setStringProperty("_AMQ_DUPL_ID", id);
        session.createProducer(session.createQueue(queue)).send(message);
        session.commit();
    }

    @Test
    void messageWhoseProducerWouldMissTheErrorIsKeptAsADeadLetter() throws Exception {
        shards.shard(1).create("far-unheard", TestQueueAttributes.maxMessageBytes(1024));
        try (var connection = connect("core")) {
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue("far-unheard"));
            producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
            producer.send(session.createTextMessage("x".repeat(2000)));
        }
        assertThat(shards.shard(0).take("DLQ", 1)).contains("x".repeat(2000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void halfMessagesAreQueriedAndDecidedThroughTheProducersShard(String protocol) throws Exception {
        var name = "far-half-" + protocol;
        shards.shard(1)
                .create(
                        name,
                        AttributeChanges.none()
                                .with(QueueAttribute.TRANSACTION, 1)
                                .with(QueueAttribute.FIRST_QUERY_INTERVAL, 1)
                                .applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT));
        try (var connection = connect(protocol)) {
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue(name));
            var replyQueues = List.<Destination>of(
                    session.createTemporaryQueue(),
                    session.createQueue("near-" + name),
                    session.createQueue(name + "-replies"));
            for (var i = 0; i < replyQueues.size(); i++) {
                var half = request(session, "prepare", "id" + i);
                half.setJMSReplyTo(replyQueues.get(i));
                producer.send(half);
            }
            assertThat(shards.shard(1).receiveFrom(name, 1, Duration.ZERO)).isEmpty();

            for (var i = 0; i < replyQueues.size(); i++) {
                var query = session.createConsumer(replyQueues.get(i)).receive(30_000);
                assertThat(query.getStringProperty("CMQ_TRANSACTION_ID")).isEqualTo("id" + i);
                producer.send(request(session, i == 1 ? "rollback" : "commit", "id" + i));
            }

            assertThatThrownBy(() -> producer.send(request(session, "commit", "id1")))
                    .hasMessageContaining("has not been committed or rolled back yet");
        }
        assertThat(shards.shard(1).take(name, 2)).containsExactly("id0", "id2");
    }

    @Test
    void halfMessageForAFullAddressIsNotForwardedAsAnOrdinaryOne() throws Exception {
        var name = "far.limited.half";
        shards.shard(1)
                .create(
                        name,
                        AttributeChanges.none()
                                .with(QueueAttribute.TRANSACTION, 1)
                                .applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT));
        shards.shard(1).sendTo(name, "x".repeat(2000), Duration.ZERO);
        try (var connection = connect("core")) {
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue(name));

            assertThatThrownBy(() -> producer.send(request(session, "rollback", "unknown")))
                    .hasMessageContaining("has not been committed or rolled back yet");
        }
    }

    private static Message request(Session session, String step, String id) throws JMSException {
        var request = session.createTextMessage(id);
        request.setStringProperty("CMQ_TRANSACTION", step);
        request.setStringProperty("CMQ_TRANSACTION_ID", id);
        return request;
    }
}
