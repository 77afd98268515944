/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.InvalidDestinationException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.QueueBinding;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.apache.qpid.protonj2.client.Receiver;
import org.apache.qpid.protonj2.client.ReceiverOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a message rejected by an AMQP receiver is kept for other consumers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public class AmqpRejectionTest {
    private TestEngine engine;

    @BeforeAll
    void open(@TempDir Path home) {
        var lossless = Stream.of("CORE", "AMQP", "managed").map("""
            </address-setting>
            <address-setting match="lossless-%s">
              <dead-letter-address>not-there</dead-letter-address>
            """::formatted);
        var made = """
            </address-setting>
            <address-setting match="making">
              <dead-letter-address>making-dead</dead-letter-address>
              <auto-create-dead-letter-resources>true</auto-create-dead-letter-resources>
              <dead-letter-queue-prefix>dead-of-</dead-letter-queue-prefix>
            """;
        engine = TestEngine.with(home, lossless.collect(Collectors.joining()) + made);
    }

    @AfterAll
    void close() {
        engine.close();
    }

    @Test
    void queueThatIsDeletedDuringAnAttachEndsOnlyThatLink() throws Exception {
        var deletion = new ActiveMQServerConsumerPlugin() {
            @Override
            public void beforeCreateConsumer(
                    long id, QueueBinding binding, SimpleString filter, boolean browses, boolean supportsLarge)
                    throws ActiveMQException {
                if (binding.getUniqueName().toString().equals("vanishing")) {
                    throw new ActiveMQNonExistentQueueException("queue vanishing does not exist");
                }
            }
        };
        engine.server().registerBrokerPlugin(deletion);
        try (var connection = engine.amqp()) {
            var session = connection.createSession();

            assertThatThrownBy(() -> session.createConsumer(session.createQueue("vanishing")))
                    .isInstanceOf(InvalidDestinationException.class);

            fill(Protocol.AMQP, "lasting", "still connected");
            assertThat(session.createConsumer(session.createQueue("lasting")).receive(20_000))
                    .isNotNull();
        } finally {
            engine.server().unRegisterBrokerPlugin(deletion);
        }
    }

    private void fill(Protocol sender, String queue, String... texts) throws Exception {
        try (var clients = new ProtocolTestClients(engine)) {
            for (var text : texts) {
                clients.send(sender, queue, text);
            }
        }
    }

    /** Rejects the first message in the given way and accepts the second. */
    private void rejectFirst(String queue, RejectAction refusal) throws Exception {
        try (var client = new AmqpClient(engine);
                var receiver = client.connection().openReceiver(queue, new ReceiverOptions().autoAccept(false))) {
            refusal.giveBack(next(receiver));

            var second = next(receiver);
            assertThat(second.message().body()).isEqualTo("wanted");
            second.accept();
            assertThat(receiver.receive(300, TimeUnit.MILLISECONDS)).isNull();
        }
    }

    private static org.apache.qpid.protonj2.client.Delivery next(Receiver receiver) throws Exception {
        var delivery = receiver.receive(10, TimeUnit.SECONDS);
        assertThat(delivery).isNotNull();
        return delivery;
    }

    private void assertRemainsIn(String queue, int receiveCount) {
        var left = engine.receiveFrom(queue, 16, Duration.ofSeconds(10));
        assertThat(left).extracting(Delivery::body).containsExactly("unwanted");
        assertThat(left).extracting(Delivery::receiveCount).containsExactly(receiveCount);
        engine.delete(queue, left.get(0));
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void rejectedMessageStaysWithoutDeadLetterQueue(Protocol sender) throws Exception {
        var queue = "lossless-" + sender;
        fill(sender, queue, "unwanted", "wanted");

        rejectFirst(queue, delivery -> delivery.reject("test:unwanted", "not this one"));

        assertRemainsIn(queue, 2);
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void undeliverableMessageIsNotOfferedToSameReceiverAgain(Protocol sender) throws Exception {
        var queue = "undeliverable-" + sender;
        fill(sender, queue, "unwanted", "wanted");

        rejectFirst(queue, delivery -> delivery.modified(false, true));

        assertRemainsIn(queue, 1);
    }

    @Test
    void messageIsNotOfferedToAnyReceiverThatRejectedIt() throws Exception {
        fill(Protocol.AMQP, "refused twice", "unwanted");
        try (var client = new AmqpClient(engine);
                var one = client.connection().openReceiver("refused twice", new ReceiverOptions().autoAccept(false))) {
            next(one).modified(false, true);
            try (var other =
                    client.connection().openReceiver("refused twice", new ReceiverOptions().autoAccept(false))) {
                next(other).modified(false, true);

                assertThat(other.receive(300, TimeUnit.MILLISECONDS)).isNull();
                assertThat(one.receive(300, TimeUnit.MILLISECONDS)).isNull();
            }
            try (var third = client.connection().openReceiver("refused twice")) {
                assertThat(next(third).message().body()).isEqualTo("unwanted");
            }
        }
    }

    @Test
    void rejectedMessageGoesToDeadLetterQueueOfPolicy() throws Exception {
        engine.create("letters", QueueAttributes.DEFAULT);
        engine.create(
                "governed",
                QueueAttributes.DEFAULT.withDeadLetterPolicy(
                        DeadLetterPolicy.byReceiveCount(new QueueName("letters"), 5)));
        fill(Protocol.CMQ, "governed", "unwanted", "wanted");

        rejectFirst("governed", delivery -> delivery.reject("test:unwanted", "not this one"));

        assertRemainsIn("letters", 1);
    }

    @Test
    void rejectedMessageGoesToAutoCreatedDeadLetterQueue() throws Exception {
        fill(Protocol.CORE, "making", "unwanted", "wanted");

        rejectFirst("making", delivery -> delivery.reject("test:unwanted", "not this one"));

        await().ignoreExceptions().until(() -> engine.gate("dead-of-making").getMessageCount() == 1);
    }

    @Test
    void rejectedDeadLetterStaysInItsQueue() throws Exception {
        fill(Protocol.CORE, "DLQ", "unwanted", "wanted");

        rejectFirst("DLQ", delivery -> delivery.reject("test:unwanted", "not this one"));

        assertRemainsIn("DLQ", 2);
    }

    @Test
    void administratorCannotDeadLetterWithoutDeadLetterQueue() throws Exception {
        var queue = "lossless-managed";
        fill(Protocol.CORE, queue, "unwanted");
        var gate = engine.gate(queue);

        assertThatThrownBy(() -> gate.sendMessagesToDeadLetterAddress(null))
                .hasMessageContaining("no dead-letter queue");

        assertRemainsIn(queue, 1);
        assertThat(gate.getDeliveringCount()).isZero();
    }

    /** A way in which a receiver rejects a delivery. */
    @FunctionalInterface
    private interface RejectAction {
        void giveBack(org.apache.qpid.protonj2.client.Delivery delivery) throws Exception;
    }

    @Test
    void acceptorOptionMakesARejectionAFailedAttempt(@TempDir Path home) throws Exception {
        var option = "amqpTreatRejectAsUnmodifiedDeliveryFailed=true;";
        try (var retrying = TestEngine.withBrokerXml(home, xml -> xml.replace("protocols=", option + "protocols="));
                var client = new AmqpClient(retrying);
                var receiver = client.connection().openReceiver("retried", new ReceiverOptions().autoAccept(false))) {
            client.send("retried", org.apache.qpid.protonj2.client.Message.create("again"));

            next(receiver).reject("amqp:internal-error", "not now");

            assertThat(next(receiver).message().deliveryCount()).isOne();
        }
    }
}
