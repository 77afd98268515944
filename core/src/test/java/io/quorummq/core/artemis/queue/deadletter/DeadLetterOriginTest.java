/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.deadletter;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.qpid.protonj2.client.ReceiverOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that consumers of a dead letter can see its source queue and the reason why it was dead-lettered. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DeadLetterOriginTest {
    private TestEngine engine;

    @BeforeAll
    void open(@TempDir Path home) {
        engine = TestEngine.with(home, "<max-delivery-attempts>2</max-delivery-attempts>");
        engine.create("letters", QueueAttributes.DEFAULT);
    }

    @AfterAll
    void close() {
        engine.close();
    }

    private static void rollBackTwice(ProtocolTestClients clients, Protocol protocol, String queue) throws Exception {
        try (var session = clients.session(protocol, Session.SESSION_TRANSACTED);
                var consumer = session.createConsumer(session.createQueue(queue))) {
            for (int i = 0; i < 2; i++) {
                assertThat(consumer.receive(5000)).isNotNull();
                session.rollback();
            }
        }
    }

    private void assertOriginInAllProtocols(String from, String deadLetters) throws Exception {
        var letter = engine.counts(deadLetters).deadLetter().orElseThrow();
        assertThat(letter)
                .extracting(DeadLetter::sourceQueue, DeadLetter::reason)
                .containsExactly(from, "received 2 times");

        var cmq = engine.receiveFrom(deadLetters, 1, Duration.ofSeconds(5)).get(0);
        assertThat(cmq.deadLetter()).contains(letter);
        engine.delete(deadLetters, cmq);

        try (var clients = new ProtocolTestClients(engine)) {
            var core = clients.receiveJms(Protocol.CORE, deadLetters, Message.class);
            assertThat(core.getStringProperty("_AMQ_ORIG_QUEUE")).isEqualTo(from);
            assertThat(core.getStringProperty("_AMQ_DEAD_LETTER_REASON")).isEqualTo(letter.reason());
        }

        try (var client = new AmqpClient(engine);
                var receiver = client.connection().openReceiver(deadLetters)) {
            var amqp = receiver.receive().message();
            assertThat(amqp.annotation("x-opt-ORIG-QUEUE")).isEqualTo(from);
            assertThat(amqp.annotation("x-opt-DEAD-LETTER-REASON")).isEqualTo(letter.reason());
        }
    }

    @ParameterizedTest
    @EnumSource
    void originIsRecordedForDeadLetterPolicy(Protocol sender) throws Exception {
        var queue = "governed-" + sender;
        engine.create(
                queue,
                QueueAttributes.DEFAULT.withDeadLetterPolicy(
                        DeadLetterPolicy.byReceiveCount(new QueueName("letters"), 2)));
        sendAndFail(queue, sender);

        assertOriginInAllProtocols(queue, "letters");
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void originIsRecordedForMaxDeliveryAttempts(Protocol sender) throws Exception {
        var queue = "free-" + sender;
        sendAndFail(queue, sender);

        assertOriginInAllProtocols(queue, "DLQ");
    }

    @Test
    void originIsRecordedForConsumerRejection() throws Exception {
        try (var client = new AmqpClient(engine)) {
            client.send("rejecting", org.apache.qpid.protonj2.client.Message.create("unwanted"));
            try (var receiver =
                    client.connection().openReceiver("rejecting", new ReceiverOptions().autoAccept(false))) {
                receiver.receive().reject("test:unwanted", "not this one");
            }
        }

        var letter = engine.receiveFrom("DLQ", 1, Duration.ofSeconds(5)).get(0);
        engine.delete("DLQ", letter);
        assertThat(letter.deadLetter().orElseThrow())
                .extracting(
                        DeadLetter::sourceQueue,
                        DeadLetter::reason,
                        dead -> dead.lastFailure().orElseThrow().error())
                .containsExactly("rejecting", "rejected by a consumer", "not this one");
    }

    private void sendAndFail(String queue, Protocol sender) throws Exception {
        try (var clients = new ProtocolTestClients(engine)) {
            for (int i = 0; i < 3; i++) {
                clients.send(sender, queue, "poison");
            }
            for (int i = 0; i < 3; i++) {
                rollBackTwice(clients, Protocol.CORE, queue);
            }
        }
        engine.restart();
    }
}
