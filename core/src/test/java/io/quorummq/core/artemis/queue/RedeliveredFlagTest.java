/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.file.FileTrees;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.message.JmsMessage;
import org.apache.qpid.jms.message.JmsMessageSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that every message that an application has seen returns with the redelivered flag, and that few others do. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
final class RedeliveredFlagTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String QUEUE = "orders";
    private static final int LARGE = 300_000;

    private final List<Connection> abandoned = new ArrayList<>();

    @TempDir
    Path home;

    @TempDir
    Path crashed;

    enum Protocol {
        CORE,
        AMQP;

        Connection connect(TestEngine engine, boolean prefetches) throws JMSException {
            var endpoint = "://127.0.0.1:" + engine.port();
            ConnectionFactory factory = this == CORE
                    ? new ActiveMQConnectionFactory("tcp" + endpoint + (prefetches ? "" : "?consumerWindowSize=0"))
                    : new JmsConnectionFactory("amqp" + endpoint + (prefetches ? "" : "?jms.prefetchPolicy.all=0"));
            var connection =
                    factory.createConnection(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey());
            connection.start();
            return connection;
        }
    }

    @AfterEach
    void closeAbandonedConnections() {
        for (var connection : abandoned) {
            try {
                connection.close();
            } catch (JMSException expected) {
                // Its engine has stopped.
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"CORE, CORE, false", "AMQP, AMQP, false", "AMQP, AMQP, true", "CORE, AMQP, true", "AMQP, CORE, true"})
    void crashFlagsSeenMessagesButNotLaterOnes(Protocol producer, Protocol consumer, boolean isPaged) throws Exception {
        var settings = isPaged ? TestEngine.PAGING : "";
        try (var engine = TestEngine.with(home, settings)) {
            send(engine, producer, 2, 10);
            send(engine, producer, 1, LARGE);
            hold(engine, consumer, 3);
            copyFiles();
        }
        try (var engine = TestEngine.with(crashed, settings)) {
            send(engine, producer, 1, 10);
            engine.compact();
            engine.restart();

            assertThat(flags(engine, consumer, 4)).containsExactly(true, true, true, false);
            await().atMost(PATIENCE).until(() -> isPaged || engine.largeBodies().isEmpty());
        }
    }

    @Test
    void crashFlagsOnlyTheStartOfAPagedBacklog() throws Exception {
        var settings = "<max-size-bytes>0</max-size-bytes><page-size-bytes>100K</page-size-bytes>"
                + "<max-read-page-bytes>10M</max-read-page-bytes>";
        try (var engine = TestEngine.with(home, settings)) {
            send(engine, Protocol.CORE, 120, 10_000);
            hold(engine, Protocol.AMQP, 50);
            copyFiles();
        }
        try (var engine = TestEngine.with(crashed, settings)) {
            var flags = flags(engine, Protocol.CORE, 120);

            assertThat(flags.subList(0, 50)).containsOnly(true);
            assertThat(flags.subList(90, 120)).containsOnly(false);
        }
    }

    @ParameterizedTest
    @EnumSource
    void cleanStopFlagsOnlyDeliveredMessagesAndCountsNoAttempt(Protocol protocol) throws Exception {
        try (var engine = TestEngine.with(home, "<max-delivery-attempts>2</max-delivery-attempts>")) {
            send(engine, protocol, 3, 10);
            hold(engine, Protocol.AMQP, 2);
            engine.restart();
            hold(engine, Protocol.AMQP, 1);
            engine.restart();

            assertThat(engine.receive(1, PATIENCE).get(0).receiveCount()).isEqualTo(1);
            assertThat(flags(engine, protocol, 2)).containsExactly(true, false);
        }
    }

    @Test
    void prioritizedDelayedAndLastValueMessagesAreFlagged() throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            for (var isLastValue : List.of(false, true)) {
                var queue =
                        engine.server().createQueue(QueueConfiguration.of(QUEUE).setLastValue(isLastValue));
                try (var connection = engine.core()) {
                    var session = connection.createSession();
                    var producer = session.createProducer(session.createQueue(QUEUE));
                    producer.setDeliveryDelay(100);
                    producer.send(bytes(session, 10));
                    producer.setDeliveryDelay(0);
                    producer.send(bytes(session, 10), DeliveryMode.PERSISTENT, 1, 0);
                    producer.send(bytes(session, 10), DeliveryMode.PERSISTENT, 9, 0);
                }
                hold(engine, Protocol.AMQP, 3);
                engine.restart();

                assertThat(flags(engine, Protocol.CORE, 3)).containsOnly(true);
                engine.server().destroyQueue(queue.getName());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void orderlyCloseFlagsNoPrefetchedMessageEvenAfterARestart(Protocol protocol) throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            send(engine, protocol, 3, 10);
            try (var connection = protocol.connect(engine, true)) {
                var session = connection.createSession();
                session.createConsumer(session.createQueue(QUEUE));
                awaitDelivering(engine, 3);
            }
            awaitDelivering(engine, 0);
            engine.restart();

            assertThat(flags(engine, protocol, 3)).containsOnly(false);
        }
    }

    @ParameterizedTest
    @EnumSource
    void lostConnectionFlagsAllOfItsMessagesEvenAfterARestart(Protocol protocol) throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            send(engine, protocol, 3, 10);
            hold(engine, protocol, 3);
            cutConnections(engine);
            awaitDelivering(engine, 0);
            send(engine, protocol, 1, 10);

            assertThat(flags(engine, protocol, 2)).containsOnly(true);
            awaitDelivering(engine, 0);
            engine.restart();
            assertThat(flags(engine, protocol, 2)).containsExactly(true, false);
        }
    }

    @ParameterizedTest
    @EnumSource
    void remoteMessagesAreFlaggedAfterLosingTheConnectionTheLinkOrTheOwner(Protocol protocol) throws Exception {
        try (var shards = LinkedShards.start(home, TestEngine::inMemory, QUEUE)) {
            var near = shards.shard(0);
            var owner = shards.shard(1);
            var working = shards.network;
            Runnable cutLink = () -> shards.network =
                    (from, to, request, deliver) -> CompletableFuture.failedFuture(new IOException("cut"));
            for (var fault : List.<Runnable>of(() -> cutConnections(near), cutLink, owner::restart)) {
                send(near, protocol, 3, 10);
                hold(near, protocol, 3);
                fault.run();
                awaitDelivering(owner, 0);
                await().atMost(PATIENCE).until(() -> near.server().getConnectionCount() == 0);
                shards.network = working;
                send(near, protocol, 1, 10);

                assertThat(flags(near, protocol, 4)).containsExactly(true, true, true, false);
                awaitDelivering(owner, 0);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void deliveryAndReceiveNoWaitBothWaitForTheRange(Protocol protocol) throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var connection = protocol.connect(engine, false)) {
            send(engine, protocol, 1, 10);
            var session = connection.createSession();
            var queue = session.createQueue(QUEUE);
            var journal = engine.server().getStorageManager().getMessageJournal();
            CompletableFuture<Boolean> received;
            journal.synchronizationLock();
            try {
                var consumer = session.createConsumer(queue);
                received = CompletableFuture.supplyAsync(() -> {
                    try {
                        return consumer.receiveNoWait() != null;
                    } catch (JMSException e) {
                        throw new IllegalStateException(e);
                    }
                });
                await().during(Duration.ofMillis(300))
                        .atMost(PATIENCE)
                        .until(() -> engine.gate().getDeliveringCount() == 0);
            } finally {
                journal.synchronizationUnlock();
            }

            assertThat(received).succeedsWithin(PATIENCE).isEqualTo(true);
        }
    }

    @ParameterizedTest
    @EnumSource
    void crashAfterTheLastConsumerHasLeftFlagsOnlyWhatItReceived(Protocol protocol) throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            send(engine, protocol, 3, 10);
            hold(engine, protocol, 2);
            closeAbandonedConnections();
            awaitDelivering(engine, 0);
            await().atMost(PATIENCE).until(() -> engine.gate().getConsumerCount() == 0);
            engine.gate().seen().review();
            engine.gate().seen().review();
            TestEngine.awaitExecutor(engine.gate());
            send(engine, protocol, 1, 10); // Waits for the earlier writes too.
            copyFiles();
        }
        try (var engine = TestEngine.inMemory(crashed)) {
            assertThat(flags(engine, protocol, 4)).containsExactly(true, true, false, false);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, REJECTED, 0", "0, REJECTED, 1000", "1, MODIFIED_FAILED_UNDELIVERABLE, 1000"})
    void qpidWithoutRedeliveriesReceivesFlaggedMessages(int owner, String outcome, int prefetch) throws Exception {
        try (var shards = LinkedShards.start(home, TestEngine::inMemory, owner == 1 ? QUEUE : "other")) {
            var near = shards.shard(0);
            for (var protocol : Protocol.values()) {
                send(near, protocol, 1, 10);
                send(near, protocol, 1, LARGE);
            }
            hold(near, Protocol.AMQP, 4);
            shards.shard(owner).restart();
            await().atMost(PATIENCE).until(() -> near.server().getConnectionCount() == 0);

            var factory = new JmsConnectionFactory("amqp://127.0.0.1:" + near.port()
                    + "?jms.redeliveryPolicy.maxRedeliveries=0&jms.redeliveryPolicy.outcome=" + outcome
                    + "&jms.prefetchPolicy.all=" + prefetch);
            try (var context = factory.createContext(
                    TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey(), Session.SESSION_TRANSACTED)) {
                var consumer = context.createConsumer(context.createQueue(QUEUE));
                for (var received = 0; received < 4; received++) {
                    assertThat(consumer.receive(PATIENCE.toMillis())).isNotNull();
                    context.commit();
                }
            }
        }
    }

    @Test
    void qpidThatDiscardsRedeliveriesLosesNothingWhileItsFlagIsOff() throws Exception {
        try (var engine = withFlaggedMessage("false")) {
            var factory = new JmsConnectionFactory("amqp://127.0.0.1:" + engine.port()
                    + "?jms.redeliveryPolicy.maxRedeliveries=0&jms.redeliveryPolicy.outcome=ACCEPTED");
            try (var context =
                    factory.createContext(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey())) {
                assertThat(context.createConsumer(context.createQueue(QUEUE)).receive(PATIENCE.toMillis()))
                        .isNotNull();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"CORE, false", "AMQP, ' '"})
    void flagIsOnByDefaultAndTheSettingAffectsOnlyQpid(Protocol protocol, String setting) throws Exception {
        try (var engine = withFlaggedMessage(setting)) {
            assertThat(flags(engine, protocol, 1)).containsExactly(true);
        }
    }

    private TestEngine withFlaggedMessage(String setting) throws Exception {
        var engine = TestEngine.with(home, "", EngineSettings.of(Map.of("qpid-jms-redelivered-flag", setting)));
        send(engine, Protocol.AMQP, 1, 10);
        hold(engine, Protocol.AMQP, 1);
        engine.restart();
        return engine;
    }

    @Test
    void qpidApplicationRejectsAFlaggedMessageTwiceOnlyUntilItHasAcceptedOne() throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            send(engine, Protocol.AMQP, 3, 10);
            hold(engine, Protocol.AMQP, 3);
            engine.restart();

            try (var connection = Protocol.AMQP.connect(engine, false)) {
                var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
                var consumer = session.createConsumer(session.createQueue(QUEUE));
                var flags = new ArrayList<Boolean>();
                for (var accepts : List.of(false, false, true, false)) {
                    var message = consumer.receive(PATIENCE.toMillis());
                    flags.add(message.getJMSRedelivered());
                    message.setIntProperty(
                            JmsMessageSupport.JMS_AMQP_ACK_TYPE,
                            accepts ? JmsMessageSupport.ACCEPTED : JmsMessageSupport.REJECTED);
                    message.acknowledge();
                    awaitDelivering(engine, 0);
                }

                assertThat(flags).containsExactly(true, false, true, true);
                await().atMost(PATIENCE).until(() -> engine.gate().getMessageCount() == 0);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void firstConsumerDrainsAQueueDuringTheMemoryAlarm(Protocol protocol) throws Exception {
        try (var engine = TestEngine.paging(home)) {
            send(engine, protocol, 3, 10);
            engine.alarm().measured(engine.alarm().heapBytes());

            assertThat(flags(engine, protocol, 3)).containsOnly(false);
        }
    }

    @ParameterizedTest
    @EnumSource
    void messageWhoseListenerHasThrownIsFlagged(Protocol producer) throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var connection = engine.amqp()) {
            send(engine, producer, 3, 10);
            var flags = new CopyOnWriteArrayList<Boolean>();
            var session = connection.createSession();

            session.createConsumer(session.createQueue(QUEUE)).setMessageListener(message -> {
                flags.add(((JmsMessage) message).getFacade().isRedelivered());
                if (flags.size() == 2) {
                    throw new IllegalStateException("the application has failed");
                }
            });

            await().atMost(PATIENCE).until(() -> flags.size() == 4);
            assertThat(flags).containsExactlyInAnyOrder(false, false, false, true);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.SESSION_TRANSACTED, Session.CLIENT_ACKNOWLEDGE})
    void prefetchedMessagesThatQpidReleasesAreNotFlagged(int mode) throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            send(engine, Protocol.AMQP, 3, 10);
            try (var connection = engine.amqp();
                    var session = connection.createSession(mode);
                    var consumer = session.createConsumer(session.createQueue(QUEUE))) {
                assertThat(consumer.receive(PATIENCE.toMillis())).isNotNull();
                awaitDelivering(engine, 3);
            }

            assertThat(flags(engine, Protocol.CORE, 3)).containsExactlyInAnyOrder(true, false, false);
        }
    }

    @Test
    void largeAmqpMessageShowsItsAttempts() throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var connection = engine.amqp()) {
            send(engine, Protocol.AMQP, 1, LARGE);
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var consumer = session.createConsumer(session.createQueue(QUEUE));
            for (var attempt = 1; attempt <= 3; attempt++) {
                var message = consumer.receive(PATIENCE.toMillis());
                assertThat(message.getIntProperty("JMSXDeliveryCount")).isEqualTo(attempt);
                assertThat(message.getBody(byte[].class)).hasSize(LARGE);
                session.rollback();
            }
        }
    }

    @Test
    void restoreFlagsAllRestoredMessagesAndNoLaterOnes() throws Exception {
        try (var engine = TestEngine.paging(home)) {
            send(engine, Protocol.CORE, 2, 10);
            engine.beforeEachStart(next -> next.lastLoss(7));
            engine.restart();
            send(engine, Protocol.CORE, 1, 10);
            engine.restart();

            assertThat(flags(engine, Protocol.CORE, 3)).containsExactly(true, true, false);
        }
    }

    private static void send(TestEngine engine, Protocol protocol, int count, int bytes) throws JMSException {
        try (var connection = protocol.connect(engine, false)) {
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue(QUEUE));
            for (var sent = 0; sent < count; sent++) {
                producer.send(bytes(session, bytes));
            }
        }
    }

    private static BytesMessage bytes(Session session, int size) throws JMSException {
        var message = session.createBytesMessage();
        message.writeBytes(new byte[size]);
        return message;
    }

    /** Receives messages, and neither acknowledges them nor closes the connection. */
    private void hold(TestEngine engine, Protocol protocol, int count) throws JMSException {
        var connection = protocol.connect(engine, false);
        abandoned.add(connection);
        var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        var consumer = session.createConsumer(session.createQueue(QUEUE));
        for (var received = 0; received < count; received++) {
            consumer.receive(PATIENCE.toMillis()).getBody(byte[].class);
        }
    }

    private static List<Boolean> flags(TestEngine engine, Protocol protocol, int count) throws JMSException {
        try (var connection = protocol.connect(engine, true)) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var consumer = session.createConsumer(session.createQueue(QUEUE));
            var flags = new ArrayList<Boolean>();
            while (flags.size() < count) {
                var message = consumer.receive(PATIENCE.toMillis());
                message.getBody(byte[].class);
                flags.add(message.getJMSRedelivered());
                session.commit();
            }
            return flags;
        }
    }

    /** Copies what a crash would leave. The journal may rename a new file in the meantime. */
    private void copyFiles() {
        await().atMost(PATIENCE).ignoreException(NoSuchFileException.class).untilAsserted(() -> {
            FileTrees.delete(crashed);
            TestEngine.copy(home, crashed);
        });
    }

    private static void cutConnections(TestEngine engine) {
        engine.server()
                .getRemotingService()
                .getConnections()
                .forEach(connection -> connection.getTransportConnection().forceClose());
    }

    private static void awaitDelivering(TestEngine engine, int count) {
        await().atMost(PATIENCE).until(() -> engine.gate().getDeliveringCount() == count);
    }
}
