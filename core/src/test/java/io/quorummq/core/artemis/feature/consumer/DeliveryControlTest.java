/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.consumer;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.management.DeliveryStatus;
import io.quorummq.core.management.MessageMove;
import io.quorummq.core.management.MessageSelection;
import io.quorummq.core.management.Search;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a consumer counts as stuck or times out, and how a pause interacts with paging and feature levels. */
@Execution(ExecutionMode.CONCURRENT)
class DeliveryControlTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final SettableClock clock = SettableClock.stopped();

    @TempDir
    Path home;

    @Test
    void consumerIsStuckAfterFiveMinutesUntilItAcknowledges() throws Exception {
        try (var engine = TestEngine.withClock(clock, home);
                var connection = engine.core()) {
            engine.create();
            engine.send("first", "second");
            var first = consumer(connection).receive(PATIENCE.toMillis());
            awaitWaitingSinceNow(engine);
            assertThat(status(engine).stuckConsumers()).isZero();

            clock.advance(Duration.ofMinutes(5));
            await().atMost(PATIENCE).until(() -> status(engine).stuckConsumers() == 1);

            first.acknowledge();
            awaitWaitingSinceNow(engine);
            assertThat(status(engine).stuckConsumers()).isZero();
        }
    }

    @Test
    void timeInThePrefetchBufferDoesNotCountTowardTheTimeout() throws Exception {
        try (var engine = TestEngine.withClock(clock, home);
                var connection = engine.core()) {
            engine.create(withTimeout(60));
            engine.send("first", "second", "third");
            var consumer = consumer(connection);
            await().atMost(PATIENCE).until(() -> engine.gate().getDeliveringCount() == 3);
            for (var i = 0; i < 2; i++) {
                var message = consumer.receive(PATIENCE.toMillis());
                awaitWaitingSinceNow(engine);
                clock.advance(Duration.ofSeconds(59));
                message.acknowledge();
            }
            awaitWaitingSinceNow(engine);
            assertThat(status(engine).ackTimeouts()).isZero();

            clock.advance(Duration.ofSeconds(60));

            assertThat(engine.receive(3, Duration.ofSeconds(15)))
                    .extracting(Delivery::body)
                    .containsExactly("third");
            assertThat(status(engine).ackTimeouts()).isEqualTo(1);
        }
    }

    @Test
    void pagedBacklogStaysPausedAcrossARestartAndResumesInOrder() {
        try (var engine = TestEngine.paging(home)) {
            engine.create();
            setPaused(engine, true);
            engine.send("first", "second");
            engine.restart();
            assertThat(engine.receive(2, Duration.ofMillis(300))).isEmpty();

            setPaused(engine, false);

            assertThat(engine.take("orders", 2)).containsExactly("first", "second");
            engine.restart();
            assertThat(status(engine).isPaused()).isFalse();
        }
    }

    @Test
    void pagedBacklogCanBeBrowsedDiscardedAndPurgedWhilePaused() {
        try (var engine = TestEngine.paging(home)) {
            engine.create();
            setPaused(engine, true);
            engine.send("first", "second", "third");
            var management = engine.broker().management("");
            var all = new Search(MessageSelection.ALL, "", 0, 10);
            assertThat(now(management.browse("orders", all, 10)).messages()).hasSize(3);

            management.move(
                    new MessageMove.Request(MessageMove.Kind.DISCARD, "orders", MessageSelection.ALL, "", 1, 100));
            await().atMost(PATIENCE).until(() -> management.moves().get(0).state() == MessageMove.State.DONE);
            assertThat(now(management.browse("orders", all, 10)).messages()).hasSize(2);
            now(management.purge("orders"));
            engine.send("later");
            setPaused(engine, false);

            assertThat(engine.take("orders", 1)).containsExactly("later");
        }
    }

    @Test
    void resumeDoesNotEndThePauseOfARunningRewind() {
        try (var engine = TestEngine.withClock(clock, home)) {
            var queue = engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            clock.advance(Duration.ofSeconds(1));
            var since = clock.instant();
            engine.send("first", "second");
            assertThat(engine.take("orders", 2)).containsExactly("first", "second");
            // A rewind runs on the paging thread, so it cannot finish while that thread is blocked.
            var unblocked = new CompletableFuture<Void>();
            engine.gate().getPagingStore().execute(unblocked::join);
            var rewound = engine.broker().rewind(queue, since);
            try {
                await().atMost(PATIENCE).until(() -> engine.gate().isPaused());

                setPaused(engine, false);

                assertThat(engine.gate().isPaused()).isTrue();
            } finally {
                unblocked.complete(null);
            }
            now(rewound);
            assertThat(engine.take("orders", 2)).containsExactly("first", "second");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<default-last-value-key>key</default-last-value-key>"})
    void pausedQueueIsAutoDeletedOnlyAfterItIsResumed(String setting) throws Exception {
        try (var engine = TestEngine.withBrokerXml(home, xml -> withAutoDelete(xml, setting));
                var connection = engine.core()) {
            var server = engine.server();
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var consumer = session.createConsumer(session.createQueue("orders"));
            setPaused(engine, true);
            consumer.close();

            // The second deletion shows that the scan that made the first one has finished.
            for (var unused : List.of("first", "second")) {
                session.createConsumer(session.createQueue(unused)).close();
                await().atMost(PATIENCE).until(() -> server.locateQueue(unused) == null);
            }
            assertThat(status(engine).isPaused()).isTrue();

            setPaused(engine, false);

            await().atMost(PATIENCE).until(() -> server.locateQueue("orders") == null);
        }
    }

    private static String withAutoDelete(String xml, String setting) {
        return xml.replace("<auto-delete-queues>false", setting + "<auto-delete-queues>true")
                .replace("<acceptors>", "<address-queue-scan-period>50</address-queue-scan-period><acceptors>");
    }

    @Test
    void timeoutIsAnAttributeOfAQualifiedQueue() throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            engine.server()
                    .createQueue(
                            QueueConfiguration.of("orders").setAddress("shop").setRoutingType(RoutingType.ANYCAST));
            var queues = new CmqQueueService(() -> Optional.of(engine.broker()), Limits.DEFAULT);
            var removal = AttributeChanges.none().without(QueueAttribute.ACK_TIMEOUT);

            now(queues.setAckTimeout("orders", 60));
            var visibility = AttributeChanges.none().with(QueueAttribute.VISIBILITY_TIMEOUT, 5);
            assertThat(status(engine)).isNotEqualTo(DeliveryStatus.IDLE);

            var shown = queues.getToShow(TestEngine.ORDERS);
            assertThat(List.of(shown, now(shown.preview(visibility)).queue(), now(shown.set(visibility))))
                    .map(queue -> QueueAttribute.ACK_TIMEOUT.of(queue.queue().attributes()))
                    .containsOnly(60L);
            now(queues.get(TestEngine.ORDERS).set(removal));
            assertThat(status(engine)).isEqualTo(DeliveryStatus.IDLE);
        }
    }

    private void awaitWaitingSinceNow(TestEngine engine) {
        await().atMost(PATIENCE).until(() -> status(engine).unacknowledgedSince() == clock.millis());
    }

    private static MessageConsumer consumer(Connection connection) throws JMSException {
        var session = connection.createSession(false, Session.CLIENT_ACKNOWLEDGE);
        return session.createConsumer(session.createQueue("orders"));
    }

    private static QueueAttributes withTimeout(int seconds) {
        return AttributeChanges.none()
                .with(QueueAttribute.ACK_TIMEOUT, seconds)
                .applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT);
    }

    private static void setPaused(TestEngine engine, boolean isPaused) {
        now(engine.broker().management("").setPaused("orders", isPaused));
    }

    private static DeliveryStatus status(TestEngine engine) {
        return engine.broker().inventory("").queues().stream()
                .filter(queue -> queue.name().equals("orders"))
                .findAny()
                .orElseThrow()
                .delivery();
    }
}
