/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.BalanceCheck;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.management.QueueBalance;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.Imbalance;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.trace.TraceCursor;
import io.quorummq.core.trace.TraceDestination;
import io.quorummq.core.trace.TraceEvent;
import io.quorummq.core.trace.TraceQuery;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The balance of a queue names every end of a message, and exposes code that drops one without a reason. */
@Tag("slow")
final class BalanceTest {
    private final AtomicReference<Duration> skipped = new AtomicReference<>(Duration.ZERO);
    private volatile CompletableFuture<Void> delaysMayRun = CompletableFuture.completedFuture(null);
    private TestEngine engine;

    @BeforeEach
    void start(@TempDir Path home) {
        engine = TestEngine.withClock(this::now, home);
        engine.create();
    }

    @AfterEach
    void stop() {
        engine.stopUnchecked();
    }

    @Test
    void newLeaderFindsMessagesInTheJournalOnPagesAndInBuckets() throws Exception {
        engine.send("journal");
        engine.gate().getPagingStore().startPaging();
        engine.send("page");
        engine.sendTo("orders", "soon", Duration.ofMinutes(10));
        engine.sendTo("orders", "later", Duration.ofMinutes(50));
        awaitBalance(new QueueBalance(0, 4, Map.of(), 4));

        engine.restart();
        awaitBalance(new QueueBalance(4, 0, Map.of(), 4));

        skip(Duration.ofMinutes(11));
        engine.take("orders", 3);
        engine.gate().deleteAllReferences();
        awaitBalance(new QueueBalance(4, 0, Map.of(MessageEnd.ACKNOWLEDGED, 3L, MessageEnd.PURGED, 1L), 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyCommittedChangesCount(boolean isPaged) throws Exception {
        if (isPaged) {
            engine.gate().getPagingStore().startPaging();
        }
        try (var connection = engine.core()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var producer = session.createProducer(session.createQueue("orders"));
            var consumer = session.createConsumer(session.createQueue("orders"));
            producer.send(session.createMessage());
            session.commit();

            producer.send(session.createMessage());
            assertThat(consumer.receive(20_000)).isNotNull();
            awaitBalance(new QueueBalance(0, 1, Map.of(), 1));
            session.rollback();

            assertThat(consumer.receive(20_000)).isNotNull();
            session.commit();
            awaitBalance(new QueueBalance(0, 1, Map.of(MessageEnd.ACKNOWLEDGED, 1L), 0));
        }
    }

    @Test
    void movesAreNotDrops() throws Exception {
        engine.create("ExpiryQueue", QueueAttributes.DEFAULT);
        engine.gate().sendMessageToDeadLetterAddress(sendOne());
        engine.gate().moveReference(sendOne(), SimpleString.of("DLQ"), null, false);
        engine.gate().expireReference(sendOne());

        awaitBalance(new QueueBalance(
                0, 3, Map.of(MessageEnd.DEAD_LETTERED, 1L, MessageEnd.MOVED, 1L, MessageEnd.MOVED_ON_EXPIRY, 1L), 0));
        assertThat(MessageEnd.values()).allMatch(end -> engine.broker().dropped(end) == 0);
    }

    @Test
    void retentionAndDeletionCountTheMessagesInBucketsToo() throws Exception {
        sendOne();
        engine.sendTo("orders", "later", Duration.ofMinutes(10));
        skip(Duration.ofDays(5));
        awaitBalance(new QueueBalance(0, 2, Map.of(MessageEnd.RETENTION, 2L), 0));

        sendOne();
        engine.sendTo("orders", "later", Duration.ofMinutes(10));
        engine.server().destroyQueue(SimpleString.of("orders"));
        await().until(() -> engine.broker().dropped(MessageEnd.QUEUE_DELETED) == 2);
    }

    @Test
    void dropOnArrivalIsCountedAndTraced() throws Exception {
        engine.create("traced", enabled(QueueAttribute.TRACE, QueueAttributes.DEFAULT));
        engine.gate("traced").setEnabled(false);

        try (var connection = engine.core()) {
            var session = connection.createSession();
            session.createProducer(session.createQueue("traced")).send(session.createMessage());
        }

        await().until(() -> engine.broker().dropped(MessageEnd.DISABLED) == 1);
        var query = new TraceQuery("", 0, Long.MAX_VALUE, 100, TraceCursor.FIRST);
        var destination = new TraceDestination("traced", false);
        await().untilAsserted(() -> assertThat(
                        TestEngine.now(engine.broker().traces().find(destination, query))
                                .events())
                .map(TraceEvent::detail)
                .contains("dropped by a disabled queue"));
    }

    @Test
    void duplicateAppearsInTheBalanceOfItsQueue() throws Exception {
        try (var connection = engine.core()) {
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue("orders"));
            var message = session.createMessage();
            message.setStringProperty("_AMQ_DUPL_ID", "once");
            producer.send(message);
            producer.send(message);
        }

        awaitBalance(new QueueBalance(0, 2, Map.of(MessageEnd.DUPLICATE, 1L), 1));
    }

    @Test
    void removalOfADeliveredMessageFromANonDestructiveQueueIsNoLoss() throws Exception {
        var id = sendOne();
        engine.gate().setNonDestructive(true);
        try (var connection = engine.core()) {
            var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            var message = session.createConsumer(session.createQueue("orders")).receive(20_000);

            engine.gate().deleteReference(id);
            message.acknowledge();
        }

        awaitBalance(new QueueBalance(0, 1, Map.of(MessageEnd.PURGED, 1L), 0));
    }

    @Test
    void purgeForLackOfConsumersStaysExpectedWhenOneAttaches() throws Exception {
        var ref = engine.gate().removeReferenceWithID(sendOne());
        engine.gate().setPurgeOnNoConsumers(true);
        try (var connection = engine.core()) {
            var session = connection.createSession();
            session.createConsumer(session.createQueue("orders"));

            engine.gate().acknowledge(null, ref, AckReason.KILLED, null, false);
        }

        awaitBalance(new QueueBalance(0, 1, Map.of(MessageEnd.NO_CONSUMER, 1L), 0));
    }

    @Test
    void transactionKeepsOneOperationForAllItsCounts() throws Exception {
        var tx = new TransactionImpl(engine.server().getStorageManager());
        var ledger = engine.gate().ledger();
        for (var i = 0; i < 100; i++) {
            ledger.entered(1, tx);
            ledger.left(MessageEnd.FILTERED, 1, tx);
        }
        assertThat(tx.getAllOperations()).hasSize(1);

        tx.commit();
        ledger.entered(1, tx);
        ledger.left(MessageEnd.FILTERED, 1, tx);

        awaitBalance(new QueueBalance(0, 101, Map.of(MessageEnd.FILTERED, 101L), 0));
    }

    @Test
    void catchesMessageTakenFromTheListAndForgotten() {
        sendOne();

        engine.gate().take(ref -> true, 1, true);

        assertOneIsMissing();
    }

    @Test
    void catchesLeasedMessageThatNeverReturns() {
        var id = sendOne();
        engine.receive(1, Duration.ofSeconds(10));

        engine.gate().table().takeMessage(id);

        assertOneIsMissing();
    }

    @Test
    void catchesMessageErasedFromItsPage() throws Exception {
        engine.gate().pause();
        engine.gate().getPagingStore().startPaging();
        engine.send("lost");

        var pages = engine.gate().getPageSubscription();
        try (var unread = pages.iterator(true)) {
            pages.ack(unread.next());
        }

        assertOneIsMissing();
    }

    @Test
    void catchesMessageLostOnItsWayToADelayBucket() throws Exception {
        var ref = engine.gate().removeReferenceWithID(sendOne());

        RemovalReasons.statePostponed(ref);
        engine.gate().acknowledge(null, ref, AckReason.NORMAL, null, false);

        assertOneIsMissing();
    }

    @Test
    void catchesDeadLetterThatNoQueueHasStored() throws Exception {
        var ref = engine.gate().removeReferenceWithID(sendOne());
        var tx = new TransactionImpl(engine.server().getStorageManager());

        engine.gate().acknowledge(tx, ref, AckReason.KILLED, null, false);
        tx.commit();

        awaitBalance(new QueueBalance(0, 1, Map.of(MessageEnd.UNEXPLAINED, 1L), 0));
        assertThatThrownBy(() -> BalanceCheck.verify(engine.broker())).hasMessageContaining("without a stated reason");
    }

    @Test
    void catchesNegativeCountThatAddsUp() throws Exception {
        engine.gate().getPageSubscription().notEmpty();
        engine.gate().getPageSubscription().getCounter().increment(null, -1, 0);
        engine.gate().ledger().left(MessageEnd.ACKNOWLEDGED, 1, null);
        awaitBalance(new QueueBalance(0, 0, Map.of(MessageEnd.ACKNOWLEDGED, 1L), -1));

        assertThatThrownBy(() -> BalanceCheck.verify(engine.broker(), Duration.ofMillis(50)))
                .hasMessageContaining("held=-1");
        skip(Duration.ofMinutes(1));
        awaitMissing();
    }

    @Test
    void arrivalsThatAlwaysWaitForTheQueueAreNotMissing() throws Exception {
        var release = new CompletableFuture<Void>();
        engine.gate().getExecutor().execute(release::join);
        try {
            for (var minute = 0; minute < 3; minute++) {
                engine.send("waiting");
                await().until(() -> balance().missing() > 0);
                for (var sample = 0; sample < 200; sample++) {
                    assertThat(engine.broker().imbalances())
                            .map(Imbalance::state)
                            .containsExactly(Imbalance.State.CHANGING);
                }
                skipped.updateAndGet(Duration.ofMinutes(1)::plus);
            }
        } finally {
            release.complete(null);
        }
        BalanceCheck.verify(engine.broker());
    }

    /** A busy queue always has such acknowledgements, which would make up for a lost message. */
    @Test
    void acknowledgementOfAPagedMessageAddsUpBeforeItIsDurable() throws Exception {
        engine.gate().getPagingStore().startPaging();
        var ref = engine.gate().removeReferenceWithID(sendOne());
        var storage = engine.server().getStorageManager();
        var writes = storage.newContext(Runnable::run);
        writes.storeLineUp();
        storage.setContext(writes);
        try {
            RemovalReasons.state(ref, MessageEnd.ACKNOWLEDGED);
            engine.gate().acknowledge(null, ref, AckReason.NORMAL, null, false);
        } finally {
            storage.clearContext();
        }
        var acknowledged = new QueueBalance(0, 1, Map.of(MessageEnd.ACKNOWLEDGED, 1L), 0);
        assertThat(balance()).isEqualTo(acknowledged);

        writes.done();
        await().until(() -> engine.gate().getMessageCount() == 0);
        awaitBalance(acknowledged);
    }

    @Test
    void delayedMessageThatIsSentDuringAPurgeIsNeitherPurgedNorInitial() throws Exception {
        engine.sendTo("orders", "before", Duration.ofMinutes(10));
        delaysMayRun = new CompletableFuture<>();
        var purge = CompletableFuture.supplyAsync(engine::orders).thenComposeAsync(engine.broker()::clear);
        try {
            await().until(() -> engine.gate().clearedBelow() > 0);
            engine.sendTo("orders", "during", Duration.ofMinutes(10));
        } finally {
            delaysMayRun.complete(null);
        }
        TestEngine.now(purge);
        skip(Duration.ofMinutes(11));

        assertThat(engine.take("orders", 1)).containsExactly("during");
        awaitBalance(new QueueBalance(0, 2, Map.of(MessageEnd.ACKNOWLEDGED, 1L, MessageEnd.PURGED, 1L), 0));
    }

    @Test
    void manualListsEveryEnd() throws Exception {
        var page = Files.readString(Path.of("../docs/concepts/guarantees.md"));

        assertThat(MessageEnd.values()).allMatch(end -> page.contains("| `" + end.label() + "` |"));
    }

    private Instant now() {
        if (Thread.currentThread().getName().startsWith("quorummq-delays")) {
            delaysMayRun.join();
        }
        return Instant.now().plus(skipped.get());
    }

    private long sendOne() {
        engine.send("one");
        return await().until(engine.gate()::peekFirstMessage, Objects::nonNull).getMessageID();
    }

    private void skip(Duration time) {
        skipped.updateAndGet(time::plus);
        engine.engine().catchUp();
    }

    private void awaitBalance(QueueBalance expected) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(engine.broker()
                                .inventory(TestEngine.CREDENTIAL.secretId())
                                .balance("orders"))
                        .contains(expected));
    }

    private void assertOneIsMissing() {
        awaitBalance(new QueueBalance(0, 1, Map.of(), 0));
        assertThatThrownBy(() -> BalanceCheck.verify(engine.broker(), Duration.ofMillis(50)))
                .hasMessageContaining("orders");
        assertThat(engine.broker().imbalances()).map(Imbalance::state).containsExactly(Imbalance.State.CHANGING);

        skip(Duration.ofMinutes(1));
        awaitMissing();
    }

    private void awaitMissing() {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(1))
                .untilAsserted(() -> assertThat(engine.broker().imbalances())
                        .map(Imbalance::state)
                        .containsExactly(Imbalance.State.MISSING));
    }

    private QueueBalance balance() {
        return engine.broker()
                .inventory(TestEngine.CREDENTIAL.secretId())
                .balance("orders")
                .orElseThrow();
    }

    private static QueueAttributes enabled(QueueAttribute flag, QueueAttributes attributes) {
        return AttributeChanges.none().with(flag, 1).applyTo(attributes, Limits.DEFAULT);
    }
}
