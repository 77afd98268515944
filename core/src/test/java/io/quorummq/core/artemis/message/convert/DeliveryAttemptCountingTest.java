/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TcpProxy;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.DeadLetterPolicy;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.protonj2.client.DeliveryState;
import org.apache.qpid.protonj2.client.ReceiverOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that only deliveries to the application count as delivery attempts, and that prefetching does not. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class DeliveryAttemptCountingTest {
    private static final QueueName DEAD = new QueueName("dead");
    private static final int ATTEMPTS = 2;
    private static final List<String> INNOCENT = List.of("a", "b", "c", "d", "e");

    @TempDir
    Path home;

    /** Where the messages are stored while they wait. */
    enum MessageLocation {
        MEMORY,
        PAGES,
        LARGE_FILES;

        String text(String name) {
            return this == LARGE_FILES ? name + "-".repeat(200_000) : name;
        }
    }

    /** A client that processes one message until it is killed. */
    private record CrashingClient(Protocol protocol, int mode) {
        /**
         * Returns clients with every acknowledgment mode for in-memory messages, and with only the two most different
         * modes otherwise.
         */
        static List<CrashingClient> all(MessageLocation place) {
            var modes = new ArrayList<>(List.of(Session.AUTO_ACKNOWLEDGE, Session.SESSION_TRANSACTED));
            if (place == MessageLocation.MEMORY) {
                modes.addAll(List.of(Session.CLIENT_ACKNOWLEDGE, Session.DUPS_OK_ACKNOWLEDGE));
            }
            return Stream.of(Protocol.CORE, Protocol.AMQP)
                    .flatMap(protocol -> modes.stream().map(mode -> new CrashingClient(protocol, mode)))
                    .toList();
        }

        String queue() {
            return "jobs-" + protocol + "-" + mode;
        }

        Connection connect(int port) throws JMSException {
            return connect(port, "");
        }

        Connection connect(int port, String settings) throws JMSException {
            ConnectionFactory factory = protocol == Protocol.CORE
                    ? new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port + settings)
                    : new JmsConnectionFactory("amqp://127.0.0.1:" + port + settings);
            var credential = TestEngine.CREDENTIAL;
            return factory.createConnection(credential.secretId(), credential.secretKey());
        }

        /**
         * Consumes until the first message is delivered, and then cuts the connection.
         *
         * @return the name of the message that was being processed
         */
        String workUntilKilled(TestEngine engine) throws Exception {
            return workUntilKilled(engine, 3);
        }

        String workUntilKilled(TestEngine engine, int heldMin) throws Exception {
            var gate = gate(engine, queue());
            var given = new CompletableFuture<Message>();
            var killed = new CountDownLatch(1);
            Connection connection;
            try (var proxy = new TcpProxy(engine.port())) {
                connection = connect(proxy.port());
                var session = connection.createSession(mode == Session.SESSION_TRANSACTED, mode);
                session.createConsumer(session.createQueue(queue())).setMessageListener(message -> {
                    given.complete(message);
                    awaitUninterruptibly(killed);
                });
                connection.start();
                given.get(20, TimeUnit.SECONDS);
                await().until(() -> gate.getDeliveringCount() >= heldMin);
            }
            await().until(() -> gate.getConsumerCount() == 0 && gate.getDeliveringCount() == 0);
            killed.countDown();
            closeBroken(connection);
            return name(given.join().getBody(String.class));
        }
    }

    private static GateQueue gate(TestEngine engine, String queue) {
        return engine.gate(queue);
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await(60, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void closeBroken(Connection connection) {
        try {
            connection.close();
        } catch (JMSException expected) {
            // The connection is already broken, so it cannot be closed cleanly.
        }
    }

    private static String name(String text) {
        return text.replace("-", "");
    }

    private TestEngine engine(MessageLocation place) {
        var engine = place == MessageLocation.PAGES ? TestEngine.paging(home) : TestEngine.inMemory(home);
        engine.create(DEAD.value(), TestQueueAttributes.maxMessageBytes(2 << 20));
        return engine;
    }

    /** Creates and fills a queue that dead-letters messages after the given number of attempts. */
    private static void fill(TestEngine engine, String queue, int attempts, MessageLocation place, String... first)
            throws Exception {
        engine.create(queue, TestQueueAttributes.deadLetters(DeadLetterPolicy.byReceiveCount(DEAD, attempts)));
        if (place == MessageLocation.PAGES) {
            gate(engine, queue).getPagingStore().startPaging();
        }
        var names = new ArrayList<>(List.of(first));
        names.addAll(INNOCENT);
        try (var clients = new ProtocolTestClients(engine)) {
            for (var name : names) {
                clients.send(Protocol.CORE, queue, place.text(name));
            }
        }
    }

    private static void assertNoAttemptsCounted(TestEngine engine, String queue) {
        var left = new ArrayList<Delivery>();
        await().untilAsserted(() -> {
            left.addAll(engine.receiveFrom(queue, 16, Duration.ofSeconds(1)));
            assertThat(left).as(queue).hasSize(INNOCENT.size());
        });
        assertThat(left)
                .as(queue)
                .allSatisfy(delivery -> assertThat(delivery.receiveCount()).isEqualTo(1));
        assertThat(left).as(queue).extracting(delivery -> name(delivery.body())).containsExactlyElementsOf(INNOCENT);
    }

    @ParameterizedTest
    @EnumSource
    void onlyPoisonMessageIsDeadLetteredAfterCrashingItsClients(MessageLocation place) throws Exception {
        try (var engine = engine(place)) {
            for (var client : CrashingClient.all(place)) {
                fill(engine, client.queue(), 3, place, "poison");
            }

            // The restart forgets the first crash, so two more precede the one that proves the cause.
            for (int death = 1; death <= 4; death++) {
                for (var client : CrashingClient.all(place)) {
                    if (death == 4 && client.equals(new CrashingClient(Protocol.AMQP, Session.SESSION_TRANSACTED))) {
                        continue; // Its transaction has named the message each time.
                    }
                    // The last attempt is delivered alone.
                    assertThat(client.workUntilKilled(engine, death == 4 ? 1 : 3))
                            .as("%s, death %d", client, death)
                            .isEqualTo("poison");
                }
                if (death == 1) {
                    engine.restart();
                }
            }

            assertThat(engine.take(DEAD.value(), CrashingClient.all(place).size()))
                    .hasSize(CrashingClient.all(place).size())
                    .allSatisfy(text -> assertThat(name(text)).isEqualTo("poison"));
            for (var client : CrashingClient.all(place)) {
                assertNoAttemptsCounted(engine, client.queue());
            }
        }
    }

    /** A queue stops reading pages while too many of its messages count as being in delivery. */
    @ParameterizedTest
    @EnumSource
    void messageInALongPauseIsNotInDelivery(MessageLocation place) throws Exception {
        try (var engine = engine(place)) {
            var client = new CrashingClient(Protocol.CORE, Session.SESSION_TRANSACTED);
            fill(engine, client.queue(), ATTEMPTS, place);
            engine.server()
                    .getAddressSettingsRepository()
                    .addMatch(client.queue(), new AddressSettings().setRedeliveryDelay(3_600_000));

            try (var connection = client.connect(engine.port())) {
                var session = connection.createSession(client.mode());
                var consumer = session.createConsumer(session.createQueue(client.queue()));
                connection.start();
                for (var name : INNOCENT) {
                    assertThat(consumer.receive(20_000)).as(name).isNotNull();
                }
                session.rollback();
            }

            await().until(() -> engine.counts(client.queue()).delayed() == INNOCENT.size());
            await().untilAsserted(() -> assertThat(gate(engine, client.queue()).getDeliveringCount())
                    .isZero());
        }
    }

    @ParameterizedTest
    @EnumSource
    void nodeRestartDoesNotCountAsAttempt(MessageLocation place) throws Exception {
        try (var engine = engine(place)) {
            var connections = new ArrayList<Connection>();
            for (var client : CrashingClient.all(place)) {
                fill(engine, client.queue(), 1, place);
                var connection = client.connect(engine.port());
                connections.add(connection);
                var session = connection.createSession(client.mode() == Session.SESSION_TRANSACTED, client.mode());
                session.createConsumer(session.createQueue(client.queue()));
                connection.start();
            }
            for (var client : CrashingClient.all(place)) {
                await().until(() -> gate(engine, client.queue()).getDeliveringCount() > 2);
            }

            engine.restart();
            connections.forEach(DeliveryAttemptCountingTest::closeBroken);

            for (var client : CrashingClient.all(place)) {
                assertNoAttemptsCounted(engine, client.queue());
            }
            assertThat(engine.receiveFrom(DEAD.value(), 1, Duration.ZERO)).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void nodeCrashNeitherAddsNorLosesAttempts(MessageLocation place, @TempDir Path killed) throws Exception {
        var clients = List.of(
                new CrashingClient(Protocol.CORE, Session.CLIENT_ACKNOWLEDGE),
                new CrashingClient(Protocol.AMQP, Session.CLIENT_ACKNOWLEDGE));
        var connections = new ArrayList<Connection>();
        try (var engine = engine(place)) {
            for (var client : clients) {
                fill(engine, client.queue(), ATTEMPTS + 1, place, "poison");
                assertThat(client.workUntilKilled(engine)).isEqualTo("poison");
                engine.sendTo(DEAD.value(), "this is on the disk, and so is what came before it", Duration.ZERO);
                var connection = client.connect(engine.port());
                connections.add(connection);
                var session = connection.createSession(client.mode());
                session.createConsumer(session.createQueue(client.queue()));
                connection.start();
                await().until(() -> gate(engine, client.queue()).getDeliveringCount() > 2);
            }
            TestEngine.copy(home, killed);
        }
        connections.forEach(DeliveryAttemptCountingTest::closeBroken);

        try (var after = place == MessageLocation.PAGES ? TestEngine.paging(killed) : TestEngine.inMemory(killed)) {
            for (var client : clients) {
                var poison = after.receiveFrom(client.queue(), 1, Duration.ofSeconds(10))
                        .get(0);
                assertThat(name(poison.body())).isEqualTo("poison");
                assertThat(poison.receiveCount()).isEqualTo(2);
                assertNoAttemptsCounted(after, client.queue());
            }
        }
    }

    @Test
    void closingClientDoesNotCountAsAttempt() throws Exception {
        try (var engine = engine(MessageLocation.MEMORY)) {
            for (var client : CrashingClient.all(MessageLocation.MEMORY)) {
                fill(engine, client.queue(), 1, MessageLocation.MEMORY);
                try (var connection = client.connect(engine.port())) {
                    var session = connection.createSession(client.mode() == Session.SESSION_TRANSACTED, client.mode());
                    session.createConsumer(session.createQueue(client.queue()));
                    connection.start();
                    await().until(() -> gate(engine, client.queue()).getDeliveringCount() == INNOCENT.size());
                }
                assertNoAttemptsCounted(engine, client.queue());
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void messagesAcknowledgedInOpenTransactionCountAsAttempted(Protocol protocol) throws Exception {
        var client = new CrashingClient(protocol, Session.SESSION_TRANSACTED);
        try (var engine = engine(MessageLocation.MEMORY)) {
            fill(engine, client.queue(), ATTEMPTS, MessageLocation.MEMORY);
            var gate = gate(engine, client.queue());
            Connection connection;
            try (var proxy = new TcpProxy(engine.port())) {
                // Otherwise the core client sends its acknowledgments only on commit.
                connection = client.connect(proxy.port(), protocol == Protocol.CORE ? "?transactionBatchSize=0" : "");
                var session = connection.createSession(true, client.mode());
                var consumer = session.createConsumer(session.createQueue(client.queue()));
                connection.start();
                assertThat(consumer.receive(10_000).getBody(String.class)).isEqualTo("a");
                assertThat(consumer.receive(10_000).getBody(String.class)).isEqualTo("b");
                await().until(() -> gate.getAcknowledgeAttempts() == 2 && gate.getDeliveringCount() == 5);
            }
            await().until(() -> gate.getConsumerCount() == 0 && gate.getDeliveringCount() == 0);
            closeBroken(connection);

            // Qpid JMS accepts a message before delivering it to the application, so it cannot have delivered the next
            // one.
            assertThat(engine.receiveFrom(client.queue(), 16, Duration.ofSeconds(5)))
                    .extracting(delivery -> delivery.body() + (delivery.receiveCount() - 1))
                    .containsExactly("a1", "b1", protocol == Protocol.CORE ? "c1" : "c0", "d0", "e0");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void redeliveryDelayAfterRollbackDoesNotBlockOtherMessages(Protocol protocol) throws Exception {
        try (var engine = TestEngine.with(home, "<redelivery-delay>600000</redelivery-delay>");
                var clients = new ProtocolTestClients(engine)) {
            for (var name : INNOCENT) {
                clients.send(protocol, "patient", name);
            }
            try (var session = clients.session(protocol, Session.SESSION_TRANSACTED);
                    var consumer = session.createConsumer(session.createQueue("patient"))) {
                assertThat(consumer.receive(10_000).getBody(String.class)).isEqualTo("a");
                session.rollback();

                assertThat(consumer.receive(10_000).getBody(String.class)).isEqualTo("b");
                session.commit();
            }
            await().until(() -> engine.counts("patient").delayed() == 1);
        }
    }

    /**
     * According to AMQP 1.0, 3.5.3, deliveries that a receiver leaves unsettled get the default outcome that it
     * specified when it attached.
     */
    @Test
    void amqpDefaultOutcomeReleasedDoesNotCountAsAttempt() throws Exception {
        try (var engine = engine(MessageLocation.MEMORY)) {
            fill(engine, "released", 1, MessageLocation.MEMORY);
            var gate = gate(engine, "released");
            var options = new ReceiverOptions().autoAccept(false);
            options.sourceOptions().defaultOutcome(DeliveryState.released());
            AmqpClient client;
            try (var proxy = new TcpProxy(engine.port())) {
                client = new AmqpClient(proxy.port());
                assertThat(client.connection().openReceiver("released", options).receive(10, TimeUnit.SECONDS))
                        .isNotNull();
                await().until(() -> gate.getDeliveringCount() == INNOCENT.size());
            }

            await().until(() -> gate.getConsumerCount() == 0);
            client.close();
            assertNoAttemptsCounted(engine, "released");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void deliveryErrorCountsAsAttemptOnlyForFailedMessage(Protocol protocol) throws Exception {
        var client = new CrashingClient(protocol, Session.CLIENT_ACKNOWLEDGE);
        try (var engine = engine(MessageLocation.MEMORY)) {
            fill(engine, client.queue(), ATTEMPTS, MessageLocation.MEMORY);
            var gate = gate(engine, client.queue());
            try (var connection = client.connect(engine.port())) {
                var session = connection.createSession(client.mode());
                session.createConsumer(session.createQueue(client.queue()));
                connection.start();
                await().until(() -> gate.getDeliveringCount() == INNOCENT.size());
                var consumer = (ServerConsumer) gate.getConsumers().iterator().next();

                var broken = consumer.getDeliveringMessages().get(1);
                gate.errorProcessing(consumer, new IllegalStateException("meant by this test"), broken);
                await().until(() -> gate.getConsumerCount() == 0 && gate.getDeliveringCount() == 0);
            }

            assertThat(engine.receiveFrom(client.queue(), 16, Duration.ofSeconds(5)))
                    .extracting(delivery -> delivery.body() + (delivery.receiveCount() - 1))
                    .containsExactly("a0", "b1", "c0", "d0", "e0");
        }
    }
}
