/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.deadletter;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.TransactionRolledBackException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that the attributes of a queue created through CMQ also apply to JMS producers and consumers, and that other
 * queues have no such limits.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QueueRulesTest {
    private static final Duration AGE = Duration.ofSeconds(1);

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

    private String queue(QueueAttributes attributes) {
        var name = "ruled-" + ++queues;
        engine.create(name, attributes);
        return name;
    }

    private static ProtocolTestClients.TestMessageFactory bytes(int size) {
        return session -> {
            var message = session.createBytesMessage();
            message.writeBytes(new byte[size]);
            return message;
        };
    }

    private void assertRejected(
            Protocol protocol, String queue, ProtocolTestClients.TestMessageFactory making, String reason) {
        var refusal = assertThatThrownBy(() -> clients.send(protocol, queue, making))
                .hasMessageContaining(reason)
                .hasMessageContaining(queue);
        if (protocol == Protocol.CORE) {
            refusal.isInstanceOf(JMSException.class).hasRootCauseInstanceOf(ActiveMQAddressFullException.class);
        } else {
            refusal.isInstanceOf(ResourceAllocationException.class)
                    .hasMessageContaining("amqp:resource-limit-exceeded");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void oversizedMessageIsRejectedAndConnectionStaysUsable(Protocol protocol) throws Exception {
        var queue = queue(TestQueueAttributes.maxMessageBytes(1024));

        clients.send(protocol, queue, bytes(1024));
        assertRejected(protocol, queue, bytes(1025), "exceed maximum message size");
        assertRejected(protocol, queue, bytes(500_000), "exceed maximum message size");
        assertRejected(
                protocol, queue, session -> session.createTextMessage("é".repeat(513)), "exceed maximum message size");
        clients.send(protocol, queue, session -> session.createTextMessage("é".repeat(512)));

        assertThat(clients.receiveJms(protocol, queue, BytesMessage.class).getBodyLength())
                .isEqualTo(1024);
        assertThat(clients.receive(protocol, queue)).isEqualTo("é".repeat(512));
        assertThat(engine.counts(queue).active()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void sizeLimitUsesCmqBodySizeForEveryProtocol(Protocol protocol) throws Exception {
        var queue = queue(QueueAttributes.DEFAULT);

        // 65536 bytes of UTF-8 become 128 KB of UTF-16 in a core message, which is sent as a large message.
        clients.send(protocol, queue, "x".repeat(65_536));
        assertRejected(
                protocol,
                queue,
                session -> session.createTextMessage("x".repeat(65_537)),
                "exceed maximum message size");

        assertThat(clients.receive(Protocol.CMQ, queue)).hasSize(65_536);
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void fullQueueRejectsSendsUntilSpaceIsFree(Protocol protocol) throws Exception {
        var queue = queue(TestQueueAttributes.maxMessages(2));
        clients.send(protocol, queue, "one");
        clients.send(Protocol.CMQ, queue, "two");

        assertRejected(
                protocol,
                queue,
                session -> session.createTextMessage("three"),
                "reach maximum retention number of message");
        // A leased message also counts toward the limit.
        var leased = engine.receiveFrom(queue, 1, Duration.ZERO);
        assertRejected(
                protocol,
                queue,
                session -> session.createTextMessage("three"),
                "reach maximum retention number of message");
        engine.delete(queue, leased.get(0));

        clients.send(protocol, queue, "three");
        assertThat(clients.receive(protocol, queue)).isEqualTo("two");
        assertThat(clients.receive(protocol, queue)).isEqualTo("three");
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void transactionWithRejectedMessageStoresNothing(Protocol protocol) throws Exception {
        var queue = queue(TestQueueAttributes.maxMessageBytes(1024));
        try (var session = clients.session(protocol, Session.SESSION_TRANSACTED);
                var producer = session.createProducer(session.createQueue(queue))) {
            producer.send(session.createTextMessage("before"));
            assertThatThrownBy(() -> {
                        producer.send(session.createTextMessage("x".repeat(2000)));
                        producer.send(session.createTextMessage("after"));
                        session.commit();
                    })
                    .isInstanceOf(
                            protocol == Protocol.CORE ? JMSException.class : TransactionRolledBackException.class);
            session.rollback();
            producer.send(session.createTextMessage("next"));
            session.commit();
        }

        assertThat(clients.receive(protocol, queue)).isEqualTo("next");
        assertThat(clients.isEmpty(protocol, queue)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void messageOlderThanRetentionIsDeleted(Protocol protocol) throws Exception {
        var queue = queue(TestQueueAttributes.retention(AGE));
        clients.send(protocol, queue, "old");

        await().untilAsserted(() -> assertThat(engine.counts(queue).active()).isZero());
        assertThat(clients.isEmpty(protocol, queue)).isTrue();
        clients.send(protocol, queue, "young");
        assertThat(clients.receive(protocol, queue)).isEqualTo("young");
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void agedMessageIsDeadLetteredAsNewMessage(Protocol protocol) throws Exception {
        var dead = queue(QueueAttributes.DEFAULT);
        var queue = queue(TestQueueAttributes.deadLetters(DeadLetterPolicy.byAge(new QueueName(dead), AGE)));
        clients.send(protocol, queue, session -> {
            var message = session.createTextMessage("late");
            message.setStringProperty("mine", "kept");
            return message;
        });

        var letter = clients.receiveJms(protocol, dead, TextMessage.class);

        assertThat(letter.getText()).isEqualTo("late");
        assertThat(letter.getStringProperty("mine")).isEqualTo("kept");
        assertThat(letter.getIntProperty("JMSXDeliveryCount")).isEqualTo(1);
        assertThat(engine.counts(queue).active()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void messageRolledBackTooOftenGoesToTheDeadLetterQueue(Protocol protocol) throws Exception {
        var dead = queue(QueueAttributes.DEFAULT);
        var queue = queue(TestQueueAttributes.deadLetters(DeadLetterPolicy.byReceiveCount(new QueueName(dead), 2)));
        clients.send(protocol, queue, "poison");
        try (var session = clients.session(protocol, Session.SESSION_TRANSACTED);
                var consumer = session.createConsumer(session.createQueue(queue))) {
            for (int i = 0; i < 2; i++) {
                assertThat(consumer.receive(5000)).as("delivery %d", i).isNotNull();
                session.rollback();
            }
            assertThat(consumer.receive(200)).isNull();
            session.rollback();
        }

        var letter = clients.receiveCmq(dead);
        assertThat(letter.body()).isEqualTo("poison");
        assertThat(letter.receiveCount()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void largeDeadLetterIsIntact(Protocol protocol) throws Exception {
        var dead = queue(TestQueueAttributes.maxMessageBytes(2 << 20));
        var queue = queue(TestQueueAttributes.deadLetters(DeadLetterPolicy.byReceiveCount(new QueueName(dead), 1)));
        var body = "größe ".repeat(50_000);
        clients.send(protocol, queue, body);
        try (var session = clients.session(protocol, Session.SESSION_TRANSACTED);
                var consumer = session.createConsumer(session.createQueue(queue))) {
            assertThat(consumer.receive(5000)).isNotNull();
            session.rollback();
        }

        clients.close();
        engine.restart();
        clients = new ProtocolTestClients(engine);

        assertThat(clients.receive(protocol, dead)).isEqualTo(body);
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void receivesOverCmqAndRollbacksOverJmsCountTogether(Protocol protocol) throws Exception {
        var dead = queue(QueueAttributes.DEFAULT);
        var queue = "mixed-" + ++queues;
        var policy = DeadLetterPolicy.byReceiveCount(new QueueName(dead), 2);
        var standard = QueueAttributes.DEFAULT;
        engine.create(
                queue,
                new QueueAttributes(
                        standard.maxMessages(),
                        standard.pollingWait(),
                        Duration.ofSeconds(1),
                        standard.maxMessageBytes(),
                        standard.retention(),
                        standard.rewind(),
                        Optional.of(policy),
                        false,
                        Map.of()));
        clients.send(protocol, queue, "poison");
        assertThat(engine.receiveFrom(queue, 1, Duration.ZERO)).hasSize(1);
        try (var session = clients.session(protocol, Session.SESSION_TRANSACTED);
                var consumer = session.createConsumer(session.createQueue(queue))) {
            assertThat(consumer.receive(5000)).isNotNull();
            session.rollback();
        }

        assertThat(clients.receiveCmq(dead))
                .extracting(Delivery::body, Delivery::receiveCount)
                .containsExactly("poison", 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void queueCreatedByJmsHasNoCmqLimits(Protocol protocol) throws Exception {
        var queue = "jms-only-" + ++queues;
        clients.send(protocol, queue, bytes(200_000));
        clients.send(protocol, queue, "y".repeat(200_000));

        assertThat(engine.find(queue).governed()).isFalse();
        try (var session = clients.session(protocol, Session.SESSION_TRANSACTED);
                var consumer = session.createConsumer(session.createQueue(queue))) {
            for (int i = 0; i < 5; i++) {
                assertThat(consumer.receive(5000)).as("delivery %d", i).isInstanceOf(BytesMessage.class);
                session.rollback();
            }
        }
        assertThat(clients.receiveCmq(queue).receiveCount()).isEqualTo(6);
        assertThat(clients.receive(Protocol.CMQ, queue)).hasSize(200_000);
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void limitsApplyToJmsQueueOnceAttributesAreSet(Protocol protocol) throws Exception {
        var queue = "governed-later-" + ++queues;
        clients.send(protocol, queue, bytes(5000));

        now(engine.broker().update(engine.find(queue), TestQueueAttributes.maxMessageBytes(1024)));

        assertRejected(protocol, queue, bytes(5000), "exceed maximum message size");
        assertThat(clients.receiveCmq(queue).body()).hasSize(5000);
    }
}
