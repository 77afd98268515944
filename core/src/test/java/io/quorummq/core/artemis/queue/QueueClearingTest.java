/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.message.Delivery;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that clearing a queue deletes its messages in every state, including those that a consumer has received and not
 * yet released.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class QueueClearingTest {
    private static final Duration SOON = Duration.ofMillis(500);
    private static final int LARGE = 300_000;

    @TempDir
    Path home;

    @TempDir
    Path crashed;

    private TestEngine engine(boolean paging) {
        return paging ? TestEngine.paging(home) : TestEngine.inMemory(home);
    }

    private static Connection connection(TestEngine engine, Protocol protocol) throws JMSException {
        return protocol == Protocol.CORE ? engine.core() : engine.amqp();
    }

    /**
     * Returns a consumer with one message acknowledged in an open transaction, one received, and three prefetched, of
     * which one is large.
     */
    private static MessageConsumer consumerWithMessagesInFlight(TestEngine engine, Session session)
            throws JMSException {
        engine.create();
        engine.send("acknowledged", "received", "ahead", "x".repeat(LARGE), "last");
        var consumer = session.createConsumer(session.createQueue("orders"));
        assertThat(text(consumer)).isEqualTo("acknowledged");
        assertThat(text(consumer)).isEqualTo("received");
        await().until(() -> engine.gate().getDeliveringCount() == 5);
        return consumer;
    }

    private static String text(MessageConsumer consumer) throws JMSException {
        return ((TextMessage) consumer.receive(20_000)).getText();
    }

    private static void clear(TestEngine engine) {
        now(engine.broker().clear(engine.orders()));
        assertThat(engine.gate().getMessageCount()).isZero();
        assertThat(engine.gate().getDeliveringCount()).isZero();
    }

    /** Asserts that the queue is empty and still works. */
    private static void assertCleared(TestEngine engine) {
        assertThat(engine.receive(16, SOON)).isEmpty();
        engine.send("next");
        var next = engine.receive(16, Duration.ofSeconds(20));
        assertThat(next).extracting(Delivery::body).containsExactly("next");
        assertThat(now(engine.broker()
                        .deleteLeased(
                                engine.orders(), java.util.List.of(next.get(0).handle()))))
                .isEmpty();
        await().untilAsserted(() -> assertThat(engine.gate().getMessageCount()).isZero());
    }

    @ParameterizedTest
    @CsvSource({"CORE, false", "CORE, true", "AMQP, false", "AMQP, true"})
    void clearedInFlightMessagesAreNotRedeliveredWhenConsumerCloses(Protocol protocol, boolean paging)
            throws Exception {
        try (var engine = engine(paging)) {
            try (var connection = connection(engine, protocol);
                    var session = connection.createSession(true, Session.SESSION_TRANSACTED);
                    var consumer = consumerWithMessagesInFlight(engine, session)) {
                clear(engine);
                assertThat(consumer).isNotNull();
            }
            assertCleared(engine);
            engine.restart();
            assertCleared(engine);
        }
    }

    @ParameterizedTest
    @CsvSource({"CORE, false", "CORE, true", "AMQP, false", "AMQP, true"})
    void clearedInFlightMessagesAreNotRedeliveredAfterCrash(Protocol protocol, boolean paging) throws Exception {
        try (var engine = engine(paging);
                var connection = connection(engine, protocol);
                var session = connection.createSession(true, Session.SESSION_TRANSACTED);
                var consumer = consumerWithMessagesInFlight(engine, session)) {
            clear(engine);
            TestEngine.copy(home, crashed);
            assertThat(consumer).isNotNull();
        }
        try (var after = paging ? TestEngine.paging(crashed) : TestEngine.inMemory(crashed)) {
            assertCleared(after);
            after.restart();
            assertCleared(after);
        }
    }

    @ParameterizedTest
    @CsvSource({"CORE, false", "CORE, true", "AMQP, false", "AMQP, true"})
    void consumerCanAcknowledgeClearedMessagesAndContinue(Protocol protocol, boolean paging) throws Exception {
        try (var engine = engine(paging);
                var connection = connection(engine, protocol);
                var session = connection.createSession(true, Session.SESSION_TRANSACTED);
                var consumer = consumerWithMessagesInFlight(engine, session)) {
            clear(engine);

            assertThat(text(consumer)).isEqualTo("ahead");
            session.commit();
            assertThat(text(consumer)).hasSize(LARGE);
            session.rollback();
            engine.send("new");

            // A prefetched message may still be delivered once, but a rolled-back one is not redelivered.
            var next = text(consumer);
            assertThat(next.equals("last") ? text(consumer) : next).isEqualTo("new");
            session.rollback();
            assertThat(text(consumer)).isEqualTo("new");
            session.commit();
            await().untilAsserted(
                            () -> assertThat(engine.gate().getMessageCount()).isZero());
        }
    }

    @Test
    void messageCommittedAfterClearSurvivesRestart() throws Exception {
        try (var engine = engine(false)) {
            engine.create();
            try (var connection = engine.core();
                    var session = connection.createSession(true, Session.SESSION_TRANSACTED);
                    var producer = session.createProducer(session.createQueue("orders"))) {
                producer.send(session.createTextMessage("sent before"));
                engine.send("cleared");
                clear(engine);
                session.commit();
            }
            engine.restart();
            assertThat(engine.receive(16, Duration.ofSeconds(20)))
                    .extracting(Delivery::body)
                    .containsExactly("sent before");
        }
    }

    @Test
    void messageCommittedAfterClearSurvivesLongRedeliveryDelay() throws Exception {
        var clock = new SettableClock();
        try (var engine = TestEngine.with(
                        home, "<redelivery-delay>3600000</redelivery-delay>", EngineSettings.DEFAULT, clock);
                var connection = engine.core();
                var session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            engine.create();
            session.createProducer(session.createQueue("orders")).send(session.createTextMessage("sent before"));
            clear(engine);
            session.commit();
            var consumer = session.createConsumer(session.createQueue("orders"));
            assertThat(text(consumer)).isEqualTo("sent before");
            session.rollback();
            await().until(() -> engine.counts("orders").delayed() == 1);

            clock.advance(Duration.ofHours(2));

            assertThat(text(consumer)).isEqualTo("sent before");
        }
    }

    @Test
    void messageRolledBackWithLongDelayDuringClearIsCleared() throws Exception {
        try (var engine = TestEngine.with(home, "<redelivery-delay>7200000</redelivery-delay>");
                var connection = engine.core();
                var session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            engine.create();
            engine.send("given back");
            assertThat(text(session.createConsumer(session.createQueue("orders"))))
                    .isEqualTo("given back");
            engine.sendTo("orders", "the first to be cleared", Duration.ofSeconds(60));
            engine.server().registerBrokerPlugin(new ActiveMQServerMessagePlugin() {
                private boolean hasRolledBack;

                @Override
                public void messageAcknowledged(
                        Transaction tx, MessageReference ref, AckReason reason, ServerConsumer consumer) {
                    if (reason == AckReason.KILLED && !hasRolledBack) {
                        hasRolledBack = true;
                        assertThatCode(session::rollback).doesNotThrowAnyException();
                    }
                }
            });

            engine.gate().deleteAllReferences();

            await().until(() -> engine.gate().getDeliveringCount() == 0);
            assertThat(engine.gate().getMessageCount()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void messageAcknowledgedInPreparedBranchStaysClearedOnAnyOutcome(boolean paging, boolean commit) throws Exception {
        var xid = new XidImpl("branch".getBytes(StandardCharsets.UTF_8), 1, "global".getBytes(StandardCharsets.UTF_8));
        try (var engine = engine(paging)) {
            engine.create();
            engine.send("one", "two");
            try (var connection = engine.xa();
                    var session = connection.createXASession()) {
                session.getXAResource().start(xid, XAResource.TMNOFLAGS);
                var consumer = session.createConsumer(session.createQueue("orders"));
                assertThat(text(consumer)).isEqualTo("one");
                session.getXAResource().end(xid, XAResource.TMSUCCESS);
                session.getXAResource().prepare(xid);
            }
            clear(engine);
            engine.restart();
            try (var connection = engine.xa();
                    var session = connection.createXASession()) {
                if (commit) {
                    session.getXAResource().commit(xid, false);
                } else {
                    session.getXAResource().rollback(xid);
                }
            }
            assertCleared(engine);
            engine.restart();
            assertCleared(engine);
        }
    }
}
