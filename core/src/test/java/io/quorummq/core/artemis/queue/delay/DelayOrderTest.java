/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.message.NewMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a delayed message joins the end of its queue when it becomes due, keeps that position, and does not
 * reorder other messages.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
final class DelayOrderTest {
    private static final String ORDERS = "orders";
    private static final Duration PATIENCE = Duration.ofSeconds(15);
    /** A delay that is short enough for the message to be held in memory. */
    private static final Duration SOON = Duration.ofSeconds(60);
    /** A delay that is long enough for the message to be held in a bucket. */
    private static final Duration LATER = Duration.ofMinutes(10);

    private final SettableClock clock = new SettableClock();

    @TempDir
    Path home;

    private TestEngine engine() {
        var engine = TestEngine.withClock(clock, home);
        engine.create();
        return engine;
    }

    /** An event that occurs after a message becomes due and before it is received. */
    private enum InterveningEvent {
        NOTHING {
            @Override
            void applyTo(TestEngine engine) {}
        },
        RESTART {
            @Override
            void applyTo(TestEngine engine) {
                engine.restart();
            }
        },
        COMPACTION_AND_RESTART {
            @Override
            void applyTo(TestEngine engine) throws Exception {
                engine.compact();
                engine.restart();
            }
        };

        abstract void applyTo(TestEngine engine) throws Exception;
    }

    @ParameterizedTest
    @EnumSource(InterveningEvent.class)
    void dueMessageIsPlacedBetweenEarlierAndLaterMessages(InterveningEvent meanwhile) throws Exception {
        try (var engine = engine()) {
            engine.sendTo(ORDERS, "soon", SOON);
            engine.sendTo(ORDERS, "later", LATER);
            engine.send("0", "1");
            becomeDue(engine, SOON, 3);
            engine.send("2");
            becomeDue(engine, LATER, 5);
            engine.send("3");

            meanwhile.applyTo(engine);

            assertThat(engine.take(ORDERS, 6)).containsExactly("0", "1", "soon", "2", "later", "3");
        }
    }

    @Test
    void messagesDueDuringOutageArePlacedBehindBacklog() {
        try (var engine = engine()) {
            engine.sendTo(ORDERS, "second", SOON.plusSeconds(2));
            engine.sendTo(ORDERS, "first", SOON);
            engine.send("0", "1");
            engine.restart(() -> clock.advance(SOON.multipliedBy(2)));
            awaitActive(engine, 4);
            engine.send("2");
            engine.restart();

            assertThat(engine.take(ORDERS, 5)).containsExactly("0", "1", "first", "second", "2");
        }
    }

    /** The fine bucket is too large to be read in one step of the scheduler. */
    @Test
    void overdueMessagesOfACoarseBucketDoNotOvertakeThoseOfAFineOne() {
        var batch = Collections.nCopies(250, new NewMessage("early", LATER));
        var batches = 16;
        try (var engine = engine()) {
            engine.sendTo(ORDERS, "late", Duration.ofHours(5));
            for (var i = 0; i < batches; i++) {
                TestEngine.now(engine.broker().send(engine.orders(), batch));
            }
            engine.restart(() -> clock.advance(Duration.ofHours(13)));

            var early = batches * batch.size();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> engine.counts(ORDERS).active() == early + 1);
            var bodies = new ArrayList<String>();
            while (bodies.size() <= early) {
                var deliveries = engine.receiveFrom(ORDERS, batch.size(), PATIENCE);
                assertThat(deliveries).isNotEmpty();
                deliveries.forEach(delivery -> bodies.add(delivery.body()));
            }
            assertThat(bodies.indexOf("late")).isEqualTo(early);
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = Protocol.class,
            names = {"CORE", "AMQP"})
    void delayedMessageInTransactionDoesNotReorderOthers(Protocol protocol) throws Exception {
        try (var engine = engine();
                var clients = new ProtocolTestClients(engine)) {
            try (var session = clients.session(protocol, Session.SESSION_TRANSACTED);
                    var producer = session.createProducer(session.createQueue(ORDERS))) {
                for (var i = 0; i < 8; i++) {
                    if (i == 4) {
                        producer.setDeliveryDelay(SOON.toMillis());
                        producer.send(session.createTextMessage("delayed"));
                        producer.setDeliveryDelay(0);
                    }
                    producer.send(session.createTextMessage(Integer.toString(i)));
                }
                session.commit();
            }
            becomeDue(engine, SOON, 9);

            for (var expected : List.of("0", "1", "2", "3", "4", "5", "6", "7", "delayed")) {
                assertThat(clients.receive(protocol, ORDERS)).isEqualTo(expected);
            }
        }
    }

    @Test
    void messageCommittedAfterDueTimeIsEnqueuedImmediately() throws Exception {
        try (var engine = engine()) {
            engine.send("0");
            try (var clients = new ProtocolTestClients(engine);
                    var session = clients.session(Protocol.CORE, Session.SESSION_TRANSACTED);
                    var producer = session.createProducer(session.createQueue(ORDERS))) {
                producer.setDeliveryDelay(SOON.toMillis());
                producer.send(session.createTextMessage("committed late"));
                clock.advance(SOON);
                session.commit();
            }
            engine.send("1");
            engine.restart();

            assertThat(engine.take(ORDERS, 3)).containsExactly("0", "committed late", "1");
        }
    }

    @Test
    void higherPriorityIsStillDeliveredFirst() throws Exception {
        try (var engine = engine();
                var clients = new ProtocolTestClients(engine)) {
            sendUrgent(clients, "urgent", SOON);
            engine.send("0", "1");
            sendUrgent(clients, "more urgent", Duration.ZERO);
            becomeDue(engine, SOON, 4);

            assertThat(engine.take(ORDERS, 4)).containsExactly("more urgent", "urgent", "0", "1");
        }
    }

    private static void sendUrgent(ProtocolTestClients clients, String text, Duration delay) throws JMSException {
        clients.send(Protocol.CORE, ORDERS, session -> session.createTextMessage(text), producer -> {
            producer.setPriority(9);
            producer.setDeliveryDelay(delay.toMillis());
        });
    }

    @ParameterizedTest
    @EnumSource(InterveningEvent.class)
    void pagedBacklogIsDeliveredBeforeDueMessage(InterveningEvent meanwhile) throws Exception {
        try (var engine = engine()) {
            engine.sendTo(ORDERS, "delayed", SOON);
            engine.sendTo(ORDERS, "delayed, too", SOON);
            engine.send("0");
            engine.gate().getPagingStore().startPaging();
            engine.send("1", "2");
            becomeDue(engine, SOON, 5);
            engine.send("3");

            meanwhile.applyTo(engine);

            assertThat(engine.take(ORDERS, 6)).containsExactly("0", "1", "2", "delayed", "delayed, too", "3");
        }
    }

    @Test
    void messageKeepsItsPositionAfterLeaseExpires() {
        try (var engine = engine()) {
            engine.sendTo(ORDERS, "delayed", SOON);
            engine.send("0", "1", "2");
            assertThat(engine.receive(2)).hasSize(2);

            becomeDue(engine, SOON, 4);

            assertThat(engine.take(ORDERS, 4)).containsExactly("0", "1", "2", "delayed");
        }
    }

    private void becomeDue(TestEngine engine, Duration delay, long activeThen) {
        clock.advance(delay);
        awaitActive(engine, activeThen);
    }

    private static void awaitActive(TestEngine engine, long active) {
        await().atMost(PATIENCE).until(() -> engine.counts(ORDERS).active() == active);
    }
}
