/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.impl.QueueManagerImpl;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the automatic deletion of an empty queue loses no message that is on its way there. */
class AutoDeleteGuardTest {
    private static final String IDLE = "idle";
    private static final XidImpl XID = new XidImpl(new byte[] {1}, 1, new byte[] {1});

    private TestEngine engine;

    @BeforeEach
    void start(@TempDir Path home) throws Exception {
        engine = TestEngine.with(home, "<auto-create-dead-letter-resources>true</auto-create-dead-letter-resources>");
        engine.create();
        createAutoDeleted(QueueConfiguration.of(IDLE).setRoutingType(RoutingType.ANYCAST));
    }

    @AfterEach
    void stop() {
        engine.close();
    }

    @Test
    void deadLetterQueueOutlastsTheRequestThatFillsIt() throws Exception {
        createAutoDeleted(QueueConfiguration.of("DLQ.orders").setAddress("DLQ").setRoutingType(RoutingType.MULTICAST));
        engine.server().destroyQueue(SimpleString.of("DLQ"));
        engine.send("first", "second");
        engine.server().registerBrokerPlugin(new ActiveMQServerMessagePlugin() {
            @Override
            public void afterMessageRoute(
                    Message letter, RoutingContext context, boolean direct, boolean unique, RoutingStatus result) {
                if (letter.getAddress().equals("DLQ")) {
                    scanTwice("DLQ.orders");
                }
            }
        });

        assertThat(engine.gate().sendMessagesToDeadLetterAddress(null)).isEqualTo(2);

        assertThat(receive("DLQ::DLQ.orders")).isEqualTo("first");
        assertThat(receive("DLQ::DLQ.orders")).isEqualTo("second");
        await().until(() -> scanTwice("DLQ.orders"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void queueOutlastsAPreparedSendAndARestart(boolean isPaging) throws Exception {
        if (isPaging) {
            engine.gate(IDLE).getPagingStore().startPaging();
        }
        prepareSend(Duration.ZERO);

        assertThat(scanTwice(IDLE)).isFalse();
        engine.restart();
        assertThat(scanTwice(IDLE)).isFalse();

        commit();
        assertThat(receive(IDLE)).isEqualTo("prepared");
        await().until(() -> scanTwice(IDLE));
    }

    @Test
    void queueOutlastsTheCountOfADelayedMessageThatWasPreparedBeforeARestart() throws Exception {
        engine.sendTo("orders", "shows that the buckets are counted", Duration.ofDays(1));
        prepareSend(Duration.ofDays(1));
        engine.restart();
        await().until(() -> engine.gate().getMessageCount() == 1);
        assertThat(scanTwice(IDLE)).isFalse();

        commit();

        assertThat(scanTwice(IDLE)).isFalse();
        await().until(engine.gate(IDLE)::isAutoDelete);
        assertThat(engine.gate(IDLE).getMessageCount()).isEqualTo(1);
    }

    @Test
    void queueOutlastsAMoveThatBeganDuringItsPause() throws Exception {
        engine.send("moved");
        var target = engine.gate(IDLE);
        target.setPausedByOperator(true);
        duringRouting(() -> {
            target.setPausedByOperator(false);
            scanTwice(IDLE);
        });

        assertThat(engine.gate().moveReferences(null, target.getAddress(), null))
                .isEqualTo(1);

        assertThat(receive(IDLE)).isEqualTo("moved");
    }

    @Test
    void transactionThatAFailedMoveAbandonsDoesNotKeepTheQueue() {
        engine.send("stays");
        engine.server().registerBrokerPlugin(new ActiveMQServerMessagePlugin() {
            @Override
            public void beforeMessageRoute(Message message, RoutingContext context, boolean direct, boolean unique)
                    throws ActiveMQException {
                if (message.getAddress().equals(IDLE)) {
                    throw new ActiveMQException("rejected by a plugin");
                }
            }
        });

        assertThat(catchThrowable(() -> engine.gate().moveReferences(null, SimpleString.of(IDLE), null)))
                .hasMessageContaining("rejected by a plugin");

        await().until(() -> {
            System.gc();
            return scanTwice(IDLE);
        });
    }

    @Test
    void sendCancelsADeletionThatTheScanHasDecided() throws Exception {
        var queue = engine.gate(IDLE);
        queue.setSwept(true);
        duringRouting(() -> QueueManagerImpl.performAutoDeleteQueue(engine.server(), queue));

        engine.sendTo(IDLE, "just in time", Duration.ZERO);

        assertThat(receive(IDLE)).isEqualTo("just in time");
    }

    @ParameterizedTest
    @EnumSource(RoutingType.class)
    void movedMessageStaysIfTheDeletionOfItsTargetHasBegun(RoutingType type) throws Exception {
        createAutoDeleted(QueueConfiguration.of("target").setRoutingType(type));
        engine.send("stays");
        var target = engine.server().getPostOffice().getBinding(SimpleString.of("target"));
        var isRejected = new AtomicBoolean();
        engine.server().registerBrokerPlugin(new ActiveMQServerQueuePlugin() {
            @Override
            public void beforeDestroyQueue(
                    Queue queue, SecurityAuth client, boolean unused, boolean closes, boolean all) {
                isRejected.set(
                        catchThrowable(() -> engine.gate().moveReferences(null, queue.getAddress(), target)) != null);
            }
        });

        assertThat(scanTwice("target")).isTrue();

        assertThat(isRejected).isTrue();
        assertThat(receive("orders")).isEqualTo("stays");
    }

    @Test
    void subscriberThatAttachesDuringTheDeletionMissesNoConfirmedMessage() throws Exception {
        createAutoDeleted(QueueConfiguration.of("late").setAddress("news").setRoutingType(RoutingType.MULTICAST));
        try (var locator = ActiveMQClient.createServerLocator("tcp://127.0.0.1:" + engine.port());
                var sessions = locator.createSessionFactory();
                var session = sessions.createSession(
                        TestEngine.CREDENTIAL.secretId(),
                        TestEngine.CREDENTIAL.secretKey(),
                        false,
                        true,
                        true,
                        false,
                        0)) {
            var queue = engine.server().locateQueue("late");
            var guard = new AutoDeleteGuard(engine.server());
            var route = new RoutingContextImpl(null);
            route.addQueue(queue.getAddress(), queue);
            queue.setSwept(true);
            var failure = new AtomicReference<Throwable>();

            guard.delete(queue, () -> {
                session.createConsumer("late");
                route.setTransaction(new TransactionImpl(engine.server().getStorageManager()));
                failure.set(catchThrowable(() -> guard.beforeStore(session.createMessage(true), route)));
            });

            assertThat(failure.get()).hasMessageContaining("is being deleted");
        }
    }

    private void prepareSend(Duration delay) throws Exception {
        try (var connection = engine.xa()) {
            var session = connection.createXASession();
            session.getXAResource().start(XID, XAResource.TMNOFLAGS);
            var producer = session.createProducer(session.createQueue(IDLE));
            producer.setDeliveryDelay(delay.toMillis());
            producer.send(session.createTextMessage("prepared"));
            session.getXAResource().end(XID, XAResource.TMSUCCESS);
            session.getXAResource().prepare(XID);
        }
    }

    private void commit() throws Exception {
        try (var connection = engine.xa()) {
            connection.createXASession().getXAResource().commit(XID, false);
        }
    }

    private void duringRouting(Runnable action) {
        engine.server().registerBrokerPlugin(new ActiveMQServerMessagePlugin() {
            @Override
            public void beforeMessageRoute(Message message, RoutingContext context, boolean direct, boolean unique) {
                if (message.getAddress().equals(IDLE)) {
                    action.run();
                }
            }
        });
    }

    private void createAutoDeleted(QueueConfiguration queue) throws Exception {
        engine.server().createQueue(queue.setAutoCreated(true).setAutoDelete(true));
    }

    /** Does what two of Artemis' scans do with an empty queue, and returns whether it is gone. */
    private boolean scanTwice(String name) {
        var queue = engine.gate(name);
        if (queue.isAutoDelete()) {
            queue.setSwept(true);
            QueueManagerImpl.performAutoDeleteQueue(engine.server(), queue);
        }
        return engine.server().locateQueue(name) == null;
    }

    private String receive(String queue) throws Exception {
        try (var connection = engine.core()) {
            var session = connection.createSession();
            var destination = queue.contains("::") ? session.createTopic(queue) : session.createQueue(queue);
            var message = session.createConsumer(destination).receive(10_000);
            assertThat(message).as("a message of %s", queue).isNotNull();
            return message.getBody(String.class);
        }
    }
}
