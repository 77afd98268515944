/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.lease;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static io.quorummq.core.artemis.engine.TestQueueAttributes.visibility;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.Limits;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.message.Receiver;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.LeaseControl;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueCounts;
import io.quorummq.core.thread.OffsetClock;
import io.quorummq.core.trace.TraceCursor;
import io.quorummq.core.trace.TraceDestination;
import io.quorummq.core.trace.TraceEvent;
import io.quorummq.core.trace.TraceQuery;
import io.quorummq.core.trace.TraceStage;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests extending, releasing and dead-lettering on a real engine, whose clock the tests advance. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class LeaseControlTest {
    private static final QueueName DEAD = new QueueName("dead");
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration WAIT = Duration.ofSeconds(15);
    private static final String TWO_ATTEMPTS = "<max-delivery-attempts>2</max-delivery-attempts>";

    private final OffsetClock clock = new OffsetClock(InstantSource.system());
    private TestEngine engine;

    @TempDir
    Path home;

    private void start(String addressSettings, Map<String, String> settings) {
        engine = TestEngine.with(home, addressSettings, EngineSettings.of(settings), clock);
    }

    @AfterEach
    void stop() {
        engine.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", TestEngine.PAGING})
    void changesSurviveARestart(String addressSettings) {
        start(addressSettings, Map.of());
        engine.create(visibility(600));
        engine.send("extended", "released", "delayed", "distant", "dead", "shortened");
        var held = receive(6);

        var extension = now(leases().extend(handles(held, 0), HOUR));
        assertThat(now(leases().release(handles(held, 1), Duration.ZERO))).isEmpty();
        assertThat(now(leases().release(handles(held, 2), MINUTE.plusSeconds(30))))
                .isEmpty();
        assertThat(now(leases().release(handles(held, 3), HOUR.dividedBy(2)))).isEmpty();
        assertThat(now(leases().deadLetter(held.get(4).handle(), "no such customer")))
                .isTrue();
        now(leases().extend(handles(held, 5), MINUTE.multipliedBy(5)));

        assertThat(extension.invalid()).isEmpty();
        assertThat(engine.counts("orders"))
                .extracting(QueueCounts::active, QueueCounts::leased, QueueCounts::delayed)
                .containsExactly(1L, 2L, 2L);
        assertThat(engine.gate().table().delayed())
                .as("only the short delay is spent in memory")
                .isOne();
        engine.restart();

        assertThat(now(leases().extend(handles(held, 1, 2, 3, 4), HOUR)).invalid())
                .hasSize(4);
        assertNextIs(held.get(1));
        advance(MINUTE.multipliedBy(2));
        assertNextIs(held.get(2));
        advance(MINUTE.multipliedBy(4));
        assertNextIs(held.get(5));
        advance(MINUTE.multipliedBy(25));
        assertNextIs(held.get(3));
        engine.delete("orders", held.get(0));
        assertThat(engine.receiveFrom("DLQ", 16, WAIT))
                .singleElement()
                .extracting(
                        Delivery::body,
                        letter -> letter.deadLetter().orElseThrow().reason())
                .containsExactly("dead", "no such customer");
    }

    @Test
    void queueWithAnApostropheInItsNameGetsItsOwnDeadLetterQueue() {
        start("""
                </address-setting>
                <address-setting match="o'brien">
                  <dead-letter-address>per-queue</dead-letter-address>
                  <auto-create-dead-letter-resources>true</auto-create-dead-letter-resources>
                """, Map.of());
        var queue = now(engine.broker().create(new QueueName("o'brien"), QueueAttributes.DEFAULT));
        now(engine.broker().send(queue, List.of(new NewMessage("dead", Duration.ZERO))));
        var held = now(engine.broker().receive(queue, 1, WAIT)).get(0);

        assertThat(now(engine.broker().leases(queue).deadLetter(held.handle(), "invalid")))
                .isTrue();

        await().until(() -> engine.server().locateQueue("DLQ.o'brien").getMessageCount() == 1);
    }

    /** Asserts that this message, and no other, is visible for its second receive, and deletes it. */
    private void assertNextIs(Delivery first) {
        var again = engine.receive(16, WAIT);
        assertThat(again)
                .singleElement()
                .extracting(Delivery::id, Delivery::receiveCount, Delivery::firstReceived)
                .containsExactly(first.id(), 2, first.firstReceived());
        engine.delete("orders", again.get(0));
        assertThat(engine.gate().activeCount()).isZero();
    }

    @Test
    void releaseKeepsThePositionAndCountsTowardTheMaximum() {
        start("", Map.of());
        now(engine.broker().create(DEAD, QueueAttributes.DEFAULT));
        engine.create(enabled(QueueAttribute.TRACE, visibility(600, DeadLetterPolicy.byReceiveCount(DEAD, 2))));
        var waiting = engine.broker().receive(engine.orders(), 1, WAIT, HOUR);
        engine.send("first", "second", "third");
        var first = now(waiting);
        assertThat(first.get(0).visibleAgain())
                .isEqualTo(first.get(0).firstReceived().plus(HOUR));

        now(leases().release(handles(first, 0), Duration.ZERO));
        var again = receive(3);
        now(leases().release(handles(again, 0), MINUTE));
        engine.broker()
                .traces()
                .onBehalfOf(
                        "AKIDworker", () -> now(leases().deadLetter(again.get(1).handle(), "bad")));

        assertThat(again).extracting(Delivery::body).containsExactly("first", "second", "third");
        assertThat(engine.receiveFrom("dead", 16, WAIT))
                .extracting(letter -> letter.deadLetter().orElseThrow().reason())
                .containsExactly("received 2 times", "bad");
        var query = new TraceQuery("", 0, Long.MAX_VALUE, 100, TraceCursor.FIRST);
        await().untilAsserted(() -> assertThat(
                        now(engine.broker().traces().find(new TraceDestination("orders", false), query))
                                .events())
                .extracting(TraceEvent::stage, TraceEvent::client, TraceEvent::detail)
                .contains(
                        tuple(TraceStage.RETURNED, "", "released"),
                        tuple(
                                TraceStage.DEAD_LETTERED,
                                "AKIDworker by CMQ",
                                "to dead: bad; last failure: rejected (AKIDworker by CMQ)")));

        advance(MINUTE.multipliedBy(11));
        assertThat(now(leases().extend(handles(again, 2), HOUR)).invalid())
                .as("expired")
                .hasSize(1);
        var cleared = receive(1);
        now(engine.broker().clear(engine.orders()));
        assertThat(now(leases().release(handles(cleared, 0), Duration.ZERO))).hasSize(1);
        assertThat(now(leases().deadLetter(cleared.get(0).handle(), "late"))).isFalse();
    }

    @Test
    void orderedGroupWaitsForAReleasedMessageAndContinuesAfterADeadLetter() {
        start("", Map.of());
        engine.create(enabled(QueueAttribute.ORDERED_GROUPS, visibility(600)));
        var group = MessageMetadata.builder().groupId("a").build();
        for (var body : List.of("first", "second")) {
            now(engine.broker().send(engine.orders(), List.of(new NewMessage(body, false, Duration.ZERO, group))));
        }

        now(leases().release(handles(receive(1), 0), HOUR));
        engine.restart();
        assertThat(engine.receive(1)).isEmpty();
        advance(HOUR);
        var again = receive(1).get(0);
        now(leases().deadLetter(again.handle(), "bad"));

        assertThat(again.body()).isEqualTo("first");
        assertThat(receive(1)).extracting(Delivery::body).containsExactly("second");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", TestEngine.PAGING})
    void nativeReceiverHasMaxDeliveryAttemptsHoweverItsLastLeaseEnds(String addressSettings) {
        start(addressSettings + TWO_ATTEMPTS, Map.of());
        engine.create(visibility(600));
        engine.send("released", "delayed", "distant", "expired", "deleted");
        now(leases().release(handles(receiveNatively("orders", 5), 0, 1, 2, 3, 4), Duration.ZERO));
        var last = receiveNatively("orders", 5);

        now(leases().release(handles(last, 0), Duration.ZERO));
        now(leases().release(handles(last, 1), MINUTE));
        now(leases().release(handles(last, 2), HOUR));
        now(leases().extend(handles(last, 3), MINUTE));
        engine.delete("orders", last.get(4));
        assertThat(engine.gate().evictor().deadLettered()).isEqualTo(3);
        advance(MINUTE.multipliedBy(2));

        assertThat(receiveNatively("DLQ", 4))
                .allMatch(letter -> letter.deadLetter().orElseThrow().reason().equals("received 2 times"))
                .extracting(letter -> letter.body() + " "
                        + letter.deadLetter()
                                .flatMap(DeadLetter::lastFailure)
                                .orElseThrow()
                                .kind())
                .containsExactlyInAnyOrder(
                        "released FAILED", "delayed FAILED", "distant FAILED", "expired LEASE_EXPIRED");
        await().until(() -> engine.gate().getMessageCount() == 0);
    }

    @Test
    void maxDeliveryAttemptsSparesDeadLettersAndQueuesWithTheirOwnLimit() {
        start(TWO_ATTEMPTS, Map.of());
        now(engine.broker().create(DEAD, QueueAttributes.DEFAULT));
        now(engine.broker()
                .create(new QueueName("counted"), visibility(600, DeadLetterPolicy.byReceiveCount(DEAD, 9))));

        for (var queue : List.of("DLQ", "counted")) {
            engine.sendTo(queue, "stays", Duration.ZERO);
            failNatively(queue);
            failNatively(queue);

            assertThat(failNatively(queue).receiveCount()).as(queue).isEqualTo(3);
        }
    }

    @Test
    void groupContinuesAfterTheLastAttemptWhichIsNotOfCmqButMaySpanARestart() {
        start(TWO_ATTEMPTS, Map.of());
        engine.create(enabled(QueueAttribute.ORDERED_GROUPS, visibility(600)));
        var group = MessageMetadata.builder().groupId("a").build();
        for (var body : List.of("first", "second")) {
            now(engine.broker().send(engine.orders(), List.of(new NewMessage(body, false, Duration.ZERO, group))));
        }

        failNatively("orders");
        now(leases().release(handles(receive(1), 0), Duration.ZERO));
        receiveNatively("orders", 1);
        engine.restart();
        advance(HOUR.plus(MINUTE));

        assertThat(engine.take("DLQ", 1)).containsExactly("first");
        assertThat(receive(1)).extracting(Delivery::body).containsExactly("second");
    }

    @ParameterizedTest
    @ValueSource(strings = {"FAIL", "DROP"})
    void messageStaysIfItCannotBeDeadLettered(String policy) {
        start(
                TWO_ATTEMPTS + "<max-size-bytes>100000</max-size-bytes><address-full-policy>" + policy
                        + "</address-full-policy>",
                Map.of());
        engine.create(visibility(600));
        engine.sendTo("DLQ", "x".repeat(64_000), Duration.ZERO);
        engine.sendTo("DLQ", "x".repeat(64_000), Duration.ZERO);
        engine.send("stays");
        failNatively("orders");
        failNatively("orders");
        var held = receive(1).get(0);
        var letter = engine.receiveFrom("DLQ", 1, WAIT).get(0);

        assertThatThrownBy(() -> now(leases().deadLetter(held.handle(), "bad")))
                .hasMessageContaining("did not accept the message");
        assertThatThrownBy(() -> now(engine.broker().leases(engine.find("DLQ")).deadLetter(letter.handle(), "bad")))
                .hasMessageContaining("has no dead-letter queue");

        engine.delete("orders", held);
        engine.delete("DLQ", letter);
    }

    @Test
    void leasesOfMessagesThatAreStillOnTheirPagesCanBeChanged() throws Exception {
        start(
                TestEngine.PAGING
                        + "<max-read-page-messages>5</max-read-page-messages><prefetch-page-messages>5</prefetch-page-messages>",
                Map.of());
        engine.create(visibility(600));
        engine.gate().getPagingStore().startPaging();
        engine.send(IntStream.range(0, 43).mapToObj(Integer::toString).toArray(String[]::new));
        var held = receive(43);
        // The released messages fill the read-ahead of the next engine.
        now(leases().release(handles(held, IntStream.range(0, 40).toArray()), Duration.ZERO));
        engine.restart();
        assertThat(engine.gate().table().leased()).isEqualTo(3);
        assertThat(engine.gate().table().leasedBytes())
                .as("no leased message has been read")
                .isZero();

        assertThat(now(leases().extend(handles(held, 40), HOUR)).invalid()).isEmpty();
        assertThat(now(leases().release(handles(held, 41), Duration.ZERO))).isEmpty();
        assertThat(now(leases().deadLetter(held.get(42).handle(), "bad"))).isTrue();

        advance(MINUTE.multipliedBy(11));
        assertThat(engine.take("orders", 41)).hasSize(41).endsWith("39", "41");
        assertThat(engine.take("DLQ", 1)).containsExactly("42");
        engine.delete("orders", held.get(40));
        assertThat(engine.gate().table().isEmpty()).isTrue();
    }

    @Test
    void noResponsePrecedesTheJournal() {
        start("", Map.of());
        engine.create(visibility(600));
        engine.send("extended", "released", "dead");
        var held = receive(3);
        var journal = engine.server().getStorageManager().getMessageJournal();

        List<CompletableFuture<?>> responses;
        journal.synchronizationLock();
        try {
            // The last three requests repeat earlier ones, so their handles are invalid.
            responses = Stream.<CompletionStage<?>>of(
                            leases().extend(handles(held, 0), HOUR),
                            leases().release(handles(held, 1), MINUTE),
                            leases().deadLetter(held.get(2).handle(), "bad"),
                            leases().extend(handles(held, 1), HOUR),
                            leases().release(handles(held, 1), MINUTE),
                            leases().deadLetter(held.get(2).handle(), "bad"))
                    .<CompletableFuture<?>>map(CompletionStage::toCompletableFuture)
                    .toList();
            TestEngine.awaitExecutor(engine.gate());

            assertThat(responses).noneMatch(CompletableFuture::isDone);
        } finally {
            journal.synchronizationUnlock();
        }
        responses.forEach(TestEngine::now);
        assertThat(responses.get(5).join()).isEqualTo(false);
    }

    @Test
    void deleteSucceedsWhileItsLeaseIsBeingExtended() {
        start("", Map.of());
        engine.create(visibility(600));
        now(engine.broker().send(engine.orders(), Collections.nCopies(64, new NewMessage("job", Duration.ZERO))));

        for (var message : receive(64)) {
            var extension = leases().extend(List.of(message.handle()), HOUR);
            engine.delete("orders", message);
            now(extension);
        }

        assertThat(engine.gate().table().isEmpty()).isTrue();
    }

    @Test
    void releasedMessagesThatExceedTheDelayMemoryCountAsLeased() throws Exception {
        start("", Map.of("delayed-bytes-max", "100"));
        engine.create(visibility(600));
        // A message that is not durable cannot wait on disk.
        for (var id = 0; id < 2; id++) {
            var server = engine.server();
            var message = new CoreMessage(server.getStorageManager().generateID(), 100);
            server.getPostOffice().route(message.setAddress("orders").setDurable(false), false);
        }
        var held = receive(2);

        assertThat(now(leases().release(handles(held, 0, 1), HOUR))).isEmpty();

        assertThat(engine.counts("orders"))
                .extracting(QueueCounts::leased, QueueCounts::delayed)
                .containsExactly(1L, 1L);
        assertThat(now(leases().extend(handles(held, 0, 1), HOUR)).invalid()).hasSize(2);
        advance(HOUR);
        assertThat(receive(2)).extracting(Delivery::receiveCount).containsOnly(2);
    }

    @Test
    void pausesThatExceedTheDelayMemoryCountAsLeasedAndApplyOnce() throws Exception {
        start("<redelivery-delay>3600000</redelivery-delay>", Map.of("delayed-bytes-max", "100"));
        engine.create(visibility(60));
        for (var id = 0; id < 2; id++) {
            var server = engine.server();
            var message = new CoreMessage(server.getStorageManager().generateID(), 100);
            server.getPostOffice().route(message.setAddress("orders").setDurable(false), false);
        }
        receive(2);

        advance(MINUTE.multipliedBy(2));

        assertThat(engine.counts("orders"))
                .extracting(QueueCounts::leased, QueueCounts::delayed)
                .containsExactly(1L, 1L);
        advance(HOUR);
        assertThat(receive(2)).extracting(Delivery::receiveCount).containsOnly(2);
    }

    @Test
    void exhaustedMessageThatCannotLeaveStillPauses() {
        start(TWO_ATTEMPTS + "<redelivery-delay>60000</redelivery-delay>", Map.of());
        engine.server()
                .getAddressSettingsRepository()
                .addMatch("orders", new AddressSettings().setDeadLetterAddress(SimpleString.of("orders")));
        engine.create(visibility(600));
        engine.send("poison");

        for (var attempt = 0; attempt < 3; attempt++) {
            assertThat(now(leases().release(handles(receive(1), 0), null))).isEmpty();

            assertThat(engine.counts("orders").delayed()).isOne();
            advance(MINUTE.multipliedBy(2));
        }
    }

    private static QueueAttributes enabled(QueueAttribute flag, QueueAttributes attributes) {
        return AttributeChanges.none().with(flag, 1).applyTo(attributes, Limits.DEFAULT);
    }

    @Test
    void queueIsNeverReportedEmptyWhileItsMessageChangesState() {
        start("", Map.of());
        var orders = engine.create(visibility(600));
        engine.sendTo("orders", "only", Duration.ofSeconds(1));
        await().until(() -> engine.gate().getMessageCount() == 1);
        var isDone = new AtomicBoolean();
        var step = new AtomicReference<>("the first delay");
        var emptyReports = CompletableFuture.supplyAsync(() -> {
            var gate = engine.gate();
            var reports = new TreeSet<String>();
            while (!isDone.get()) {
                var counts = engine.broker().counts(orders);
                if (counts.active() + counts.leased() + counts.delayed() == 0) {
                    reports.add("counts by state during " + step.get());
                }
                if (gate.getMessageCount() == 0) {
                    reports.add("total during " + step.get());
                }
            }
            return reports;
        });

        try {
            for (var round = 0; round < 10; round++) {
                for (var delay : List.of(Duration.ZERO, Duration.ofSeconds(5), MINUTE.multipliedBy(30))) {
                    step.set("the receive before " + delay);
                    var handles = handles(receive(1), 0);
                    step.set("the release for " + delay);
                    now(leases().release(handles, delay));
                    step.set("the end of " + delay);
                    advance(delay.plusSeconds(1));
                }
            }
        } finally {
            isDone.set(true);
        }

        assertThat(now(emptyReports)).isEmpty();
        engine.delete("orders", receive(1).get(0));
        await().until(() -> engine.gate().getMessageCount() == 0);
    }

    private LeaseControl leases() {
        return engine.broker().leases(engine.orders());
    }

    private void advance(Duration time) {
        clock.advance(time);
        engine.engine().catchUp();
    }

    /** Receives the next message as the REST API does, and releases it. */
    private Delivery failNatively(String queue) {
        var held = receiveNatively(queue, 1);
        assertThat(now(engine.broker().leases(engine.find(queue)).release(handles(held, 0), Duration.ZERO)))
                .isEmpty();
        return held.get(0);
    }

    private List<Delivery> receiveNatively(String queue, int messages) {
        return receive(
                messages,
                max -> now(engine.broker().receive(engine.find(queue), max, WAIT, HOUR, new Receiver("", "", true))));
    }

    private List<Delivery> receive(int messages) {
        return receive(messages, max -> engine.receive(max, WAIT));
    }

    private static List<Delivery> receive(int messages, IntFunction<List<Delivery>> batches) {
        var all = new ArrayList<Delivery>();
        while (all.size() < messages) {
            var received = batches.apply(Math.min(16, messages - all.size()));
            assertThat(received).as("after %d messages", all.size()).isNotEmpty();
            all.addAll(received);
        }
        return all;
    }

    private static List<ReceiptHandle> handles(List<Delivery> received, int... indexes) {
        return IntStream.of(indexes)
                .mapToObj(index -> received.get(index).handle())
                .toList();
    }
}
