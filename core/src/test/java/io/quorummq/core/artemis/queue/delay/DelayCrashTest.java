/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.Session;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a delayed message is delivered exactly once and never early, regardless of when a crash occurs. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
final class DelayCrashTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration DAY = Duration.ofDays(1);
    private static final String ORDERS = "orders";
    private static final String OTHER = "other";

    private final SettableClock clock = new SettableClock();

    @TempDir
    Path home;

    @TempDir
    Path crashed;

    /** How far the transaction that moves the messages has progressed at the time of the crash. */
    enum CrashPoint {
        /** The copies and the acknowledgements have been written to pages or the journal, but nothing is committed. */
        BEFORE_COMMIT,
        /** The transaction is committed, but the source pages have not been deleted yet. */
        BEFORE_PAGES_ARE_DELETED
    }

    private TestEngine engine(Path directory, String addressSettings) {
        return TestEngine.with(directory, addressSettings, EngineSettings.DEFAULT, clock);
    }

    private TestEngine newEngine(String addressSettings) {
        var engine = engine(home, addressSettings);
        engine.create();
        engine.create(OTHER, QueueAttributes.DEFAULT);
        return engine;
    }

    @Test
    void survivesCrashWhileMessagesAreDelayed() throws Exception {
        try (var engine = newEngine("");
                var clients = new ProtocolTestClients(engine);
                var session = clients.session(ProtocolTestClients.Protocol.CORE, Session.SESSION_TRANSACTED);
                var producer = session.createProducer(session.createQueue(OTHER))) {
            engine.sendTo(ORDERS, "soon", Duration.ofMinutes(10));
            producer.setDeliveryDelay(DAY.toMillis());
            producer.send(session.createTextMessage("later"));
            session.commit();
            producer.send(session.createTextMessage("not committed"));

            TestEngine.copy(home, crashed);
        }
        try (var after = engine(crashed, "")) {
            clock.advance(Duration.ofMinutes(11));
            assertThat(after.take(ORDERS, 1)).containsExactly("soon");
            clock.advance(DAY);
            assertThat(after.take(OTHER, 1)).containsExactly("later");
            assertNothingIsLeft(after);
        }
    }

    @ParameterizedTest
    @EnumSource(CrashPoint.class)
    void survivesCrashWhileMessagesMoveToTheirQueue(CrashPoint point) {
        try (var engine = newEngine("")) {
            engine.sendTo(ORDERS, "a", Duration.ofMinutes(10));
            engine.sendTo(ORDERS, "b", Duration.ofMinutes(10));
            engine.sendTo(ORDERS, "not yet", Duration.ofMinutes(60));

            crashAt(point, engine, () -> clock.advance(Duration.ofMinutes(11)));
        }
        try (var after = engine(crashed, "")) {
            assertThat(after.take(ORDERS, 2)).containsExactlyInAnyOrder("a", "b");
            assertNothingIsDelivered(after);
            assertThat(after.counts(ORDERS).delayed()).isEqualTo(1);
            clock.advance(Duration.ofMinutes(50));
            assertThat(after.take(ORDERS, 1)).containsExactly("not yet");
            assertNothingIsLeft(after);
        }
    }

    @ParameterizedTest
    @EnumSource(CrashPoint.class)
    void survivesCrashWhileMessagesMoveToFinerBucketsAndPagedQueue(CrashPoint point) {
        try (var engine = newEngine(TestEngine.PAGING)) {
            engine.sendTo(ORDERS, "a", DAY);
            engine.sendTo(OTHER, "b", DAY.plusMinutes(5));
            engine.sendTo(ORDERS, "c", DAY.plusMinutes(10));

            crashAt(point, engine, () -> clock.advance(DAY.plusMinutes(1)));
        }
        try (var after = engine(crashed, TestEngine.PAGING)) {
            assertThat(after.take(ORDERS, 1)).containsExactly("a");
            assertNothingIsDelivered(after);
            clock.advance(Duration.ofMinutes(10));
            assertThat(after.take(ORDERS, 1)).containsExactly("c");
            assertThat(after.take(OTHER, 1)).containsExactly("b");
            assertNothingIsLeft(after);
        }
    }

    @ParameterizedTest
    @EnumSource(CrashPoint.class)
    void survivesCrashWhileMessagesOfPurgedQueueAreDeleted(CrashPoint point) {
        try (var engine = newEngine("")) {
            engine.sendTo(OTHER, "cleared", Duration.ofMinutes(10));
            engine.sendTo(ORDERS, "kept", Duration.ofMinutes(10));

            crashAt(point, engine, () -> TestEngine.now(engine.broker().clear(engine.find(OTHER))));
        }
        try (var after = engine(crashed, "")) {
            await().atMost(PATIENCE).until(() -> after.counts(ORDERS).delayed() == 1);
            clock.advance(Duration.ofMinutes(11));
            assertThat(after.take(ORDERS, 1)).containsExactly("kept");
            assertNothingIsLeft(after);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void survivesCrashWhileBucketIsCreated(boolean made) {
        try (var engine = newEngine("")) {
            var crash = new SimulatedCrash(engine);
            engine.server().registerBrokerPlugin(new ActiveMQServerQueuePlugin() {
                @Override
                public void beforeCreateQueue(QueueConfiguration configuration) {
                    if (!made && InternalQueues.DELAY.include(configuration.getName())) {
                        crash.trigger();
                    }
                }

                @Override
                public void afterCreateQueue(Queue queue) {
                    if (made && InternalQueues.DELAY.include(queue.getName())) {
                        crash.trigger();
                    }
                }
            });
            engine.sendTo(ORDERS, "nobody was told ok when it crashed", Duration.ofMinutes(10));
            crash.await();
        }
        try (var after = engine(crashed, "")) {
            after.sendTo(ORDERS, "sent again", Duration.ofMinutes(10));
            clock.advance(Duration.ofMinutes(11));
            assertThat(after.take(ORDERS, 1)).containsExactly("sent again");
            assertNothingIsLeft(after);
        }
    }

    /**
     * Runs the trigger, and copies the files to {@link #crashed} when the first resulting move reaches the given point.
     */
    private void crashAt(CrashPoint point, TestEngine engine, Runnable trigger) {
        var crash = new SimulatedCrash(engine);
        var server = engine.server();
        server.getPagingManager().disableCleanup();
        server.registerBrokerPlugin(new ActiveMQServerMessagePlugin() {
            @Override
            public void messageAcknowledged(
                    Transaction tx, MessageReference ref, AckReason reason, ServerConsumer consumer) {
                if (tx != null && InternalQueues.DELAY.include(ref.getQueue().getName())) {
                    tx.addOperation(crash.at(point));
                }
            }
        });
        trigger.run();
        crash.await();
    }

    /** Simulates a single crash by copying the engine's files. */
    private final class SimulatedCrash {
        private final TestEngine engine;
        private final AtomicBoolean happened = new AtomicBoolean();
        private final CountDownLatch done = new CountDownLatch(1);

        SimulatedCrash(TestEngine engine) {
            this.engine = engine;
        }

        TransactionOperationAbstract at(CrashPoint point) {
            return new TransactionOperationAbstract() {
                @Override
                public void beforeCommit(Transaction tx) {
                    if (point == CrashPoint.BEFORE_COMMIT) {
                        trigger();
                    }
                }

                @Override
                public void afterCommit(Transaction tx) {
                    if (point == CrashPoint.BEFORE_PAGES_ARE_DELETED) {
                        trigger();
                    }
                }
            };
        }

        void trigger() {
            if (!happened.compareAndSet(false, true)) {
                return;
            }
            try {
                awaitPages();
                TestEngine.copy(home, crashed);
                done.countDown();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /**
         * Waits briefly for pending page writes. Some storage implementations report them as pending until the
         * transaction ends, and the transaction is blocked by this call.
         */
        private void awaitPages() {
            try {
                Awaitility.await().atMost(Duration.ofMillis(500)).until(() -> !hasPagesToWrite());
            } catch (ConditionTimeoutException written) {
                assertThat(written).hasMessageContaining("500 milliseconds");
            }
        }

        private boolean hasPagesToWrite() throws Exception {
            var paging = engine.server().getPagingManager();
            for (var address : List.of(paging.getStoreNames())) {
                if (paging.getPageStore(address).hasPendingIO()) {
                    return true;
                }
            }
            return false;
        }

        void await() {
            try {
                assertThat(done.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(e);
            }
        }
    }

    private static void assertNothingIsDelivered(TestEngine engine) {
        var came = new ArrayList<>(engine.receiveFrom(ORDERS, 1, Duration.ofMillis(1200)));
        came.addAll(engine.receiveFrom(OTHER, 1, Duration.ZERO));
        assertThat(came).isEmpty();
    }

    private static void assertNothingIsLeft(TestEngine engine) {
        assertNothingIsDelivered(engine);
        assertThat(engine.counts(ORDERS).delayed()).isZero();
        assertThat(engine.counts(OTHER).delayed()).isZero();
        await().atMost(PATIENCE)
                .until(() -> engine.buckets().stream().allMatch(bucket -> bucket.getMessageCount() == 0));
    }
}
