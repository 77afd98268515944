/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.rewind;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.message.Delivery;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests that a replay redelivers consumed messages in order and exactly once, using 1 MB pages. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class RewindTest {
    private static final String PAGES = "<page-size-bytes>1M</page-size-bytes>";
    private static final String FILLING = "x".repeat(100_000);

    private final SettableClock clock = new SettableClock();

    @TempDir
    Path home;

    private TestEngine engine() {
        return TestEngine.with(home, PAGES, EngineSettings.DEFAULT, clock);
    }

    /** Sends messages one second apart and returns their send times. */
    private List<Instant> send(TestEngine engine, int from, int to) {
        var times = new ArrayList<Instant>();
        for (var number = from; number <= to; number++) {
            clock.advance(Duration.ofSeconds(1));
            times.add(clock.instant());
            engine.sendTo("orders", number + " " + FILLING, Duration.ZERO);
        }
        return times;
    }

    private static List<Integer> numbers(List<String> bodies) {
        return bodies.stream()
                .map(body -> Integer.parseInt(body.split(" ", 2)[0]))
                .toList();
    }

    private static List<Integer> take(TestEngine engine, int count) {
        var taken = numbers(engine.take("orders", count));
        assertThat(engine.receive(1, Duration.ofMillis(200))).isEmpty();
        return taken;
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.rangeClosed(from, to).boxed().toList();
    }

    private static void rewind(TestEngine engine, Instant since) {
        now(engine.broker().rewind(engine.orders(), since));
    }

    @Test
    void replayRedeliversMessagesInOrderRepeatedly() {
        try (var engine = engine()) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            var times = send(engine, 1, 30);
            assertThat(take(engine, 30)).isEqualTo(range(1, 30));

            rewind(engine, times.get(10));
            assertThat(take(engine, 20)).isEqualTo(range(11, 30));
            rewind(engine, times.get(4));
            engine.restart();
            assertThat(take(engine, 26)).isEqualTo(range(5, 30));
            engine.restart();
            rewind(engine, times.get(0));
            send(engine, 31, 33);
            assertThat(take(engine, 33)).isEqualTo(range(1, 33));
        }
    }

    @Test
    void unconsumedMessagesKeepTheirPosition() {
        try (var engine = engine()) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            var times = send(engine, 1, 30);
            assertThat(numbers(engine.take("orders", 12)))
                    .startsWith(range(1, 12).toArray(Integer[]::new));

            rewind(engine, times.get(5));
            assertThat(take(engine, 25)).isEqualTo(range(6, 30));
        }
    }

    @Test
    void leasedMessagesAreNotReplayed() {
        try (var engine = engine()) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            var times = send(engine, 1, 20);
            var held = engine.receive(5, Duration.ofSeconds(5));
            var number = held.size();
            assertThat(numbers(engine.take("orders", 20 - number))).isEqualTo(range(number + 1, 20));

            rewind(engine, times.get(0));
            assertThat(take(engine, 20 - number)).isEqualTo(range(number + 1, 20));
            for (Delivery delivery : held) {
                engine.delete("orders", delivery);
            }
            rewind(engine, times.get(0));
            assertThat(take(engine, 20)).isEqualTo(range(1, 20));
        }
    }

    @Test
    void rolledBackMessagesAreNotReplayed() throws JMSException {
        try (var engine = engine()) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            var before = clock.instant();
            try (var connection = engine.core();
                    var session = connection.createSession(true, Session.SESSION_TRANSACTED);
                    var producer = session.createProducer(session.createQueue("orders"))) {
                for (var number = 1; number <= 40; number++) {
                    producer.send(session.createTextMessage(number + " " + FILLING));
                    if (number % 5 == 4) {
                        session.rollback();
                    } else if (number % 5 == 0) {
                        session.commit();
                    }
                }
            }
            var committed = IntStream.rangeClosed(1, 40)
                    .filter(number -> number % 5 == 0)
                    .boxed()
                    .toList();
            assertThat(take(engine, 8)).isEqualTo(committed);
            for (var round = 0; round < 3; round++) {
                rewind(engine, before);
                if (round == 1) {
                    engine.restart();
                }
                assertThat(take(engine, 8)).isEqualTo(committed);
            }
        }
    }

    @Test
    void messagesConsumedByAnyProtocolAreReplayed() throws JMSException {
        try (var engine = engine()) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            var times = send(engine, 1, 24);
            consume(engine.core(), 12);
            consume(engine.amqp(), 12);

            rewind(engine, times.get(0));
            consume(engine.amqp(), 24);
            rewind(engine, times.get(12));
            assertThat(take(engine, 12)).isEqualTo(range(13, 24));
        }
    }

    /** Disk space is freed when the replay window has passed, while later messages are still retained. */
    @Test
    void messagesAreRetainedOnlyForReplayWindow() {
        try (var engine = engine()) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            send(engine, 1, 30);
            assertThat(take(engine, 30)).hasSize(30);
            var pages = engine.gate().getPagingStore();
            await().until(() -> engine.counts("orders").rewindable() == 30);
            assertThat(pages.getNumberOfPages()).isGreaterThan(2);

            clock.advance(Duration.ofMinutes(40));
            var later = send(engine, 31, 40);
            assertThat(take(engine, 10)).hasSize(10);
            clock.advance(Duration.ofMinutes(30));

            await().until(() -> pages.getNumberOfPages() <= 3);
            rewind(engine, later.get(0).minus(Duration.ofMinutes(10)));
            assertThat(take(engine, 10)).isEqualTo(range(31, 40));
            clock.advance(Duration.ofHours(2));
            await().until(() -> pages.getNumberOfPages() <= 1);
            assertThat(engine.counts("orders").rewindable()).isZero();
        }
    }

    @Test
    void largeMessagesAreReplayedIntact() throws Exception {
        try (var engine = engine()) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            var before = clock.instant();
            var body = "1 " + "y".repeat(700_000);
            engine.sendTo("orders", body, Duration.ZERO);
            for (var round = 0; round < 3; round++) {
                assertThat(engine.take("orders", 1)).containsExactly(body);
                rewind(engine, before);
                if (round == 1) {
                    engine.restart();
                }
            }
            assertThat(engine.take("orders", 1)).containsExactly(body);
            clock.advance(Duration.ofHours(2));
            await().until(() -> engine.largeBodies().isEmpty());
        }
    }

    /** Covers a prepared XA branch and a transaction that is interrupted by a crash. */
    @Test
    void lateCommittedMessagesAreReplayedOnlyAfterCommit(@TempDir Path crashed) throws Exception {
        var before = clock.instant();
        try (var engine = engine()) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            send(engine, 1, 5);
            try (var connection = engine.xa();
                    var session = connection.createXASession();
                    var open = engine.core();
                    var cut = open.createSession(true, Session.SESSION_TRANSACTED)) {
                var branch = new XidImpl("branch".getBytes(UTF_8), 1, "global".getBytes(UTF_8));
                session.getXAResource().start(branch, XAResource.TMNOFLAGS);
                var producer = session.createProducer(session.createQueue("orders"));
                producer.send(session.createTextMessage("6 prepared"));
                producer.send(session.createTextMessage("7 prepared"));
                session.getXAResource().end(branch, XAResource.TMSUCCESS);
                session.getXAResource().prepare(branch);
                cut.createProducer(cut.createQueue("orders")).send(cut.createTextMessage("8 cut off"));
                TestEngine.copy(home, crashed);
            }
        }
        try (var engine = TestEngine.with(crashed, PAGES, EngineSettings.DEFAULT, clock)) {
            assertThat(take(engine, 5)).isEqualTo(range(1, 5));
            rewind(engine, before);
            assertThat(take(engine, 5)).isEqualTo(range(1, 5));
            try (var connection = engine.xa();
                    var session = connection.createXASession()) {
                for (var branch : session.getXAResource().recover(XAResource.TMSTARTRSCAN)) {
                    session.getXAResource().commit(branch, false);
                }
            }
            assertThat(take(engine, 2)).isEqualTo(range(6, 7));
            for (var round = 0; round < 2; round++) {
                rewind(engine, before);
                assertThat(take(engine, 7)).isEqualTo(range(1, 7));
            }
        }
    }

    /** A message with a long redelivery delay has been moved from its page to a bucket. */
    @Test
    void messageAwaitingRedeliveryIsDeliveredOnce() throws Exception {
        try (var engine = TestEngine.with(
                home, PAGES + "<redelivery-delay>600000</redelivery-delay>", EngineSettings.DEFAULT, clock)) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            var times = send(engine, 1, 3);
            try (var connection = engine.core();
                    var session = connection.createSession(true, Session.SESSION_TRANSACTED);
                    var consumer = session.createConsumer(session.createQueue("orders"))) {
                assertThat(consumer.receive(10_000)).isNotNull();
                session.rollback();
            }
            await().until(() -> engine.gate().getScheduledCount() == 1);
            assertThat(take(engine, 2)).isEqualTo(range(2, 3));

            rewind(engine, times.get(0));
            assertThat(take(engine, 2)).isEqualTo(range(2, 3));
            clock.advance(Duration.ofMinutes(11));
            assertThat(take(engine, 1)).isEqualTo(range(1, 1));
            rewind(engine, times.get(0));
            assertThat(take(engine, 3)).containsExactlyInAnyOrder(1, 2, 3);
        }
    }

    @Test
    void purgedMessagesAreNotReplayed() {
        try (var engine = engine()) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            var before = clock.instant();
            send(engine, 1, 12);
            assertThat(take(engine, 12)).hasSize(12);
            send(engine, 13, 25);

            now(engine.broker().clear(engine.orders()));
            assertThat(now(engine.broker().previewRewind(engine.orders(), before))
                            .messages())
                    .isZero();
            rewind(engine, before);
            assertThat(engine.receive(1, Duration.ofMillis(300))).isEmpty();
            await().until(() -> engine.counts("orders").rewindable() == 0);

            send(engine, 26, 27);
            assertThat(take(engine, 2)).hasSize(2);
            rewind(engine, before);
            assertThat(take(engine, 2)).isEqualTo(range(26, 27));
        }
    }

    @Test
    void oldestMessagesAreDeletedWhenDiskLimitIsExceeded() {
        var settings = EngineSettings.of(Map.of("rewind-disk-max", "2500000"));
        try (var engine = TestEngine.with(home, PAGES, settings, clock)) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            var times = send(engine, 1, 60);
            assertThat(take(engine, 60)).hasSize(60);
            await().until(() -> engine.gate().getPagingStore().getNumberOfPages() <= 4);

            rewind(engine, times.get(0));
            var left = engine.counts("orders").active();
            assertThat(left).isBetween(5L, 40L);
            assertThat(take(engine, (int) left)).isEqualTo(range(61 - (int) left, 60));
        }
    }

    /** The queue's pages are then handled like those of any other queue. */
    @Test
    void queueStopsPagingWhenReplayIsDisabled() {
        try (var engine = engine()) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            send(engine, 1, 30);
            assertThat(take(engine, 30)).hasSize(30);

            now(engine.broker().update(engine.orders(), TestQueueAttributes.rewind(Duration.ZERO)));

            await().until(() -> !engine.gate().getPagingStore().isStorePaging());
            send(engine, 31, 32);
            assertThat(take(engine, 2)).isEqualTo(range(31, 32));
        }
    }

    @Test
    void replayedMessagesOfAPartlyConsumedPageOutlastTheEndOfReplay() {
        try (var engine = engine()) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            var times = send(engine, 1, 4);
            var held = engine.receive(1, Duration.ofSeconds(15)).get(0);
            assertThat(take(engine, 3)).isEqualTo(range(2, 4));
            rewind(engine, times.get(0));
            now(engine.broker().update(engine.orders(), TestQueueAttributes.rewind(Duration.ZERO)));

            engine.delete("orders", held);
            TestEngine.awaitExecutor(engine.gate());
            assertThat(engine.gate().getPageSubscription().isComplete(1)).isFalse();

            assertThat(take(engine, 3)).isEqualTo(range(2, 4));
            await().until(() -> !engine.gate().getPagingStore().isStorePaging());
        }
    }

    /** Artemis leaves a bookmark among the acknowledgements of the page on which an address has drained. */
    @Test
    void unacknowledgedMessageOutlastsAReplayOfABookmarkedPage() throws Exception {
        try (var engine = engine()) {
            engine.create();
            var pages = engine.gate().getPagingStore();
            pages.startPaging();
            send(engine, 0, 0);
            assertThat(take(engine, 1)).containsExactly(0);
            await().until(() -> !pages.isStorePaging());
            now(engine.broker().update(engine.orders(), TestQueueAttributes.rewind(Duration.ofHours(1))));
            var times = send(engine, 1, 4);
            assertThat(engine.receive(1, Duration.ofSeconds(15))).hasSize(1);
            assertThat(take(engine, 3)).isEqualTo(range(2, 4));
            rewind(engine, times.get(0));
            send(engine, 5, 5);
            assertThat(take(engine, 4)).isEqualTo(range(2, 5));

            // The maintenance that closes the old page also completes the consumed ones.
            var current = pages.getCurrentWritingPage();
            clock.advance(Duration.ofMinutes(30));
            await().until(() -> pages.getCurrentWritingPage() > current);
            assertThat(pages.getExecutor().flush(20, TimeUnit.SECONDS)).isTrue();
            engine.restart();
            clock.advance(Duration.ofHours(12)); // Ends the lease.

            assertThat(numbers(engine.take("orders", 1))).containsExactly(1);
        }
    }

    /** On replicated files, the drained address gives up its directory, so its pages are numbered from 1 again. */
    @Test
    void replayCanBeEnabledAgainAfterTheAddressHasDrained() {
        try (var engine = engine()) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            var before = send(engine, 1, 30).get(0);
            assertThat(take(engine, 30)).hasSize(30);
            now(engine.broker().update(engine.orders(), TestQueueAttributes.rewind(Duration.ZERO)));
            await().until(() -> !engine.gate().getPagingStore().isStorePaging());
            engine.restart();

            now(engine.broker().update(engine.orders(), TestQueueAttributes.rewind(Duration.ofHours(1))));
            send(engine, 31, 55);
            assertThat(take(engine, 25)).isEqualTo(range(31, 55));
            engine.restart();
            rewind(engine, before);

            assertThat(take(engine, 25)).isEqualTo(range(31, 55));
        }
    }

    private static void consume(jakarta.jms.Connection connection, int count) throws JMSException {
        try (connection;
                var session = connection.createSession(true, Session.SESSION_TRANSACTED);
                var consumer = session.createConsumer(session.createQueue("orders"))) {
            var last = 0;
            for (var n = 0; n < count; n++) {
                var number = numbers(List.of(((TextMessage) consumer.receive(10_000)).getText()))
                        .get(0);
                assertThat(number).isGreaterThan(last);
                last = number;
                session.commit();
            }
        }
    }
}
