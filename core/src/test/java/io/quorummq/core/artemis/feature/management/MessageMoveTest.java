/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.management.BrowsedMessage;
import io.quorummq.core.management.MessageMove;
import io.quorummq.core.management.MessageMove.Kind;
import io.quorummq.core.management.MessageMove.State;
import io.quorummq.core.management.MessageSelection;
import io.quorummq.core.management.MessageState;
import io.quorummq.core.management.QueueManagement;
import io.quorummq.core.management.QueueStatistics;
import io.quorummq.core.management.Search;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.tenant.TenantName;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that operators can find and move messages whether they are in memory or paged, and that each arrives exactly
 * once. In these tests a queue holds at most 20 messages in memory.
 */
@Tag("slow")
final class MessageMoveTest {
    private static final String SMALL =
            "<max-size-messages>10</max-size-messages><page-size-bytes>20000</page-size-bytes><max-read-page-messages>20</max-read-page-messages><max-delivery-attempts>1</max-delivery-attempts>";
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private TestEngine engine;

    @BeforeEach
    void start(@TempDir Path home) {
        engine = TestEngine.with(home, SMALL);
        engine.create();
        engine.create("other", QueueAttributes.DEFAULT);
    }

    @AfterEach
    void stop() {
        engine.close();
    }

    @Test
    void selectedMessagesMoveInOrderAndRestStayAcrossRestart() throws JMSException {
        fill("orders", 300);

        assertThat(awaitEnd(move(Kind.MOVE, "orders", where("n >= 5 AND n < 250"), "other"))
                        .moved())
                .isEqualTo(245);
        engine.restart();

        assertThat(takeAll("other", 245)).isEqualTo(numbers(5, 250));
        assertThat(takeAll("orders", 55))
                .startsWith("0")
                .containsSequence("4", "250")
                .hasSize(55);
    }

    @Test
    void concurrentMovesAndConsumerTakeEachMessageOnce() throws JMSException {
        fill("orders", 600);

        var first = move(Kind.MOVE, "orders", where("n >= 100"), "other");
        var second = move(Kind.MOVE, "orders", where("n >= 100"), "other");
        var all = new ArrayList<>(engine.take("orders", 100));
        var moved = awaitEnd(first).moved() + awaitEnd(second).moved();
        all.addAll(takeAll("other", (int) moved));

        assertThat(all).containsExactlyInAnyOrderElementsOf(numbers(0, 600));
        assertThat(takeAll("orders", 0)).isEmpty();
    }

    @Test
    void movedMessageSkippedBeforeItsCommitIsNotAlsoDeliveredFromSource() throws Exception {
        engine.gate().getPagingStore().startPaging();
        try (var connection = engine.xa()) {
            var session = connection.createXASession();
            var branch = new XidImpl(new byte[] {1}, 1, new byte[] {2});
            session.getXAResource().start(branch, XAResource.TMNOFLAGS);
            var message = session.createTextMessage("late");
            message.setIntProperty("n", -1);
            session.createProducer(session.createQueue("orders")).send(message);
            session.getXAResource().end(branch, XAResource.TMSUCCESS);
            session.getXAResource().prepare(branch);
            fill("orders", 60);
            assertThat(awaitEnd(move(Kind.MOVE, "orders", where("n < 0"), "other"))
                            .moved())
                    .isZero();
            session.getXAResource().commit(branch, false);
        }

        assertThat(awaitEnd(move(Kind.MOVE, "orders", where("n < 0"), "other")).moved())
                .isOne();

        assertThat(takeAll("orders", 60)).isEqualTo(numbers(0, 60));
        assertThat(takeAll("other", 1)).containsExactly("late");
    }

    @Test
    void browsingReadsPagesWithoutChangingMessages() throws JMSException {
        fill("orders", 200);
        engine.sendTo("orders", "tomorrow", Duration.ofDays(1));
        engine.receive(1, PATIENCE);

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(browse("orders", MessageSelection.ALL, 149))
                        .extracting(message -> message.body().text())
                        .isEqualTo(numbers(150, 200)));
        assertThat(browse("orders", where("n = 7"), 0).get(0).properties()).containsEntry("n", "7");
        var delayed = new MessageSelection(
                Set.of(),
                false,
                Set.of(MessageState.DELAYED),
                "",
                "",
                "",
                "",
                MessageSelection.TimeRange.ALWAYS,
                "",
                TenantName.DEFAULT);
        assertThat(browse("orders", delayed, 0))
                .extracting(message -> message.body().text())
                .containsExactly("tomorrow");
        assertThat(engine.receive(1, PATIENCE))
                .extracting(Delivery::body, Delivery::receiveCount)
                .containsExactly(tuple("1", 1));
    }

    @Test
    void redriveReturnsDeadLettersToSourceQueuesAndSkipsDeletedOnes() throws JMSException {
        for (var queue : List.of("other", "orders", "com.acme")) {
            fill(queue, 40);
            receiveAndRollBack(queue, 40);
        }
        now(engine.broker().delete(engine.find("other")));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(now(management().deadLetters()).groups())
                        .extracting(group -> group.queue() + " " + group.cause().sourceQueue() + " " + group.count())
                        .containsExactly("DLQ com.acme 40", "DLQ orders 40", "DLQ other 40"));
        await().atMost(PATIENCE)
                .until(() -> browse("DLQ", new MessageSelection(Set.of(), "orders", "", ""), 0)
                                .size()
                        == 40);

        var done = awaitEnd(move(Kind.REDRIVE, "DLQ", MessageSelection.ALL, ""));

        assertThat(done)
                .extracting(MessageMove::moved, MessageMove::skipped, MessageMove::problem)
                .containsExactly(80L, 40L, "queue other does not exist");
        assertThat(takeAll("orders", 40)).containsExactlyInAnyOrderElementsOf(numbers(0, 40));
        assertThat(counts("com.acme"))
                .extracting(QueueStatistics::visible, QueueStatistics::deadLettered)
                .containsExactly(40L, 40L);
    }

    @ParameterizedTest
    @CsvSource({"true, 10", "true, 300000", "false, 10", "false, 300000"})
    void redriveKeepsBodyAndHistoryDespiteKnownDuplicateId(boolean byAmqp, int size) throws JMSException {
        try (var connection = byAmqp ? engine.amqp() : engine.core()) {
            var session = connection.createSession();
            var message = session.createTextMessage("x".repeat(size));
            message.setStringProperty("_AMQ_DUPL_ID", "once");
            session.createProducer(session.createQueue("jobs")).send(message);
        }
        for (var times = 1; times <= 2; times++) {
            receiveAndRollBack("jobs", 1);
            await().atMost(PATIENCE).until(() -> counts("DLQ").visible() == 1);
            assertThat(awaitEnd(move(Kind.REDRIVE, "DLQ", MessageSelection.ALL, ""))
                            .moved())
                    .isOne();
        }
        engine.restart();

        var back = browse("jobs", MessageSelection.ALL, 0).get(0);
        assertThat(back.deadLetter()).isEmpty();
        assertThat(back.history())
                .extracting(event -> event.cause().sourceQueue() + event.attempts())
                .containsExactly("jobs1", "jobs1");
        assertThat(takeAll("jobs", 1)).containsExactly("x".repeat(size));
    }

    @Test
    void deadLetterThatADivertHasTakenReturnsToItsOwnQueue() throws Exception {
        engine.apply(xml -> xml.replace("<addresses>", """
                <diverts><divert name="onward"><address>DLQ</address><exclusive>true</exclusive>
                  <forwarding-address>other</forwarding-address></divert></diverts>
                <addresses>"""));
        fill("orders", 1);
        receiveAndRollBack("orders", 1);
        await().atMost(PATIENCE).until(() -> counts("other").visible() == 1);

        assertThat(awaitEnd(move(Kind.REDRIVE, "other", MessageSelection.ALL, ""))
                        .moved())
                .isOne();

        assertThat(takeAll("orders", 1)).containsExactly("0");
    }

    @Test
    void blockedTargetFailsMoveWithoutLosingMessages() throws Exception {
        fill("orders", 30);
        engine.gate("other").getPagingStore().block();

        var failed = awaitEnd(move(Kind.MOVE, "orders", MessageSelection.ALL, "other"));

        assertThat(failed.state()).isEqualTo(State.FAILED);
        assertThat(failed.problem()).contains("other is blocked");
        assertThat(takeAll("orders", 30)).isEqualTo(numbers(0, 30));
    }

    @Test
    void pagedDeadLettersAreDeliveredWithoutRetainingTransactions(@TempDir Path other) throws JMSException {
        engine.close();
        // This budget holds the records of about 200 transactions.
        engine = TestEngine.with(other, SMALL, EngineSettings.of(Map.of(), new MemoryBudget(6_000_000)));
        engine.create();
        fill("orders", 500);
        receiveAndRollBack("orders", 500);

        await().atMost(PATIENCE)
                .until(() ->
                        engine.server().getPagingManager().getTransactions().size() < 256);
        var all = new ArrayList<>(engine.take("DLQ", 150));
        engine.restart();
        await().atMost(PATIENCE).until(() -> counts("DLQ").visible() == 500 - all.size());
        var moved =
                awaitEnd(move(Kind.REDRIVE, "DLQ", MessageSelection.ALL, "")).moved();
        all.addAll(takeAll("orders", (int) moved));

        assertThat(all).containsExactlyInAnyOrderElementsOf(numbers(0, 500));
    }

    @Test
    void slowMoveCanBeCanceled() throws JMSException {
        fill("orders", 200);
        var slow = management()
                .move(new MessageMove.Request(Kind.DISCARD, "orders", MessageSelection.ALL, "", Long.MAX_VALUE, 1));
        await().atMost(PATIENCE).until(() -> management().moves().get(0).moved() >= 2);

        var cancelled = now(management().cancel(slow.id()));

        assertThat(cancelled.state()).isEqualTo(State.CANCELLED);
        var gone = (int) cancelled.moved();
        assertThat(takeAll("orders", 200 - gone)).isEqualTo(numbers(gone, 200));
    }

    private void fill(String queue, int count) throws JMSException {
        try (var connection = engine.core()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var producer = session.createProducer(session.createQueue(queue));
            for (var n = 0; n < count; n++) {
                var message = session.createTextMessage(Integer.toString(n));
                message.setIntProperty("n", n);
                producer.send(message);
            }
            session.commit();
        }
    }

    private void receiveAndRollBack(String queue, int count) throws JMSException {
        try (var connection = engine.core()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var consumer = session.createConsumer(session.createQueue(queue));
            for (var n = 0; n < count; n++) {
                assertThat(consumer.receive(PATIENCE.toMillis())).isNotNull();
                session.rollback();
            }
        }
    }

    private List<String> takeAll(String queue, int count) {
        var taken = engine.take(queue, count);
        assertThat(engine.receiveFrom(queue, 1, Duration.ofMillis(200))).isEmpty();
        await().until(() -> engine.gate(queue).getMessageCount() == 0);
        return taken;
    }

    private MessageMove move(Kind kind, String queue, MessageSelection selection, String target) {
        return management().move(new MessageMove.Request(kind, queue, selection, target, Long.MAX_VALUE, 100_000));
    }

    private MessageMove awaitEnd(MessageMove move) {
        return await().atMost(PATIENCE)
                .until(
                        () -> management().moves().stream()
                                .filter(any -> any.id().equals(move.id()))
                                .findAny()
                                .orElseThrow(),
                        now -> now.state() != State.RUNNING);
    }

    private List<BrowsedMessage> browse(String queue, MessageSelection selection, int offset) {
        return now(management().browse(queue, new Search(selection, "", offset, 100), 100))
                .messages();
    }

    private QueueStatistics counts(String queue) {
        return engine.broker().inventory("").queues().stream()
                .filter(any -> any.name().equals(queue))
                .findAny()
                .orElseThrow()
                .counts();
    }

    private QueueManagement management() {
        return engine.broker().management("");
    }

    private static MessageSelection where(String selector) {
        return new MessageSelection(Set.of(), "", "", selector);
    }

    private static List<String> numbers(int from, int below) {
        return IntStream.range(from, below).mapToObj(Integer::toString).toList();
    }
}
