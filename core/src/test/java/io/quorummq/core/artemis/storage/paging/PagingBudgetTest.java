/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumingThat;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.FileReads;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.memory.MemoryBudget.Share;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that backlogs many times the size of the memory budget stay within it, and are delivered completely and in
 * order.
 */
@Tag("slow")
final class PagingBudgetTest {
    private static final MemoryBudget BUDGET = new MemoryBudget(16 << 20);

    /**
     * The address settings of a new instance's {@code broker.xml}, under which a single address may use more than the
     * whole budget.
     */
    private static final String SHIPPED = "<max-size-bytes>20M</max-size-bytes><page-size-bytes>10M</page-size-bytes>"
            + "<max-read-page-bytes>20M</max-read-page-bytes><max-read-page-messages>20000</max-read-page-messages>";

    private static final String ALWAYS_PAGING = "<max-size-bytes>0</max-size-bytes>";
    private static final Duration WAIT = Duration.ofSeconds(30);

    @TempDir
    Path home;

    /** Starts an engine in which only paging is short of memory. */
    private TestEngine engine(String addressSettings) {
        return TestEngine.with(home, addressSettings, EngineSettings.of(Map.of(), BUDGET));
    }

    @Test
    void manyBacklogsStayWithinBudgetAndDrainInOrderAfterRestart() throws Exception {
        var queues = IntStream.range(0, 12).mapToObj(n -> "backlog" + n).toList();
        try (var engine = engine(SHIPPED)) {
            try (var core = engine.core();
                    var amqp = engine.amqp()) {
                for (var n = 0; n < queues.size(); n++) {
                    fill(n % 2 == 0 ? core : amqp, queues.get(n), 200, 10_000);
                    assertWithinBudget(engine);
                }
            }

            engine.restart();

            var received = new ConcurrentHashMap<String, List<String>>();
            try (var core = engine.core();
                    var amqp = engine.amqp()) {
                for (var n = 0; n < queues.size(); n++) {
                    var session = (n % 3 == 0 ? core : amqp).createSession();
                    var bodies = new CopyOnWriteArrayList<String>();
                    received.put(queues.get(n), bodies);
                    session.createConsumer(session.createQueue(queues.get(n)))
                            .setMessageListener(message -> bodies.add(text(message)));
                }
                await().atMost(WAIT).until(() -> {
                    assertWithinBudget(engine);
                    return received.values().stream().allMatch(bodies -> bodies.size() >= 200);
                });
            }
            received.forEach((queue, bodies) ->
                    assertThat(abbreviated(bodies)).isEqualTo(abbreviated(bodies(queue, 200, 10_000))));
        }
    }

    @Test
    void backlogWithoutConsumersIsPagedEarlyOnceOtherAddressesHoldManyMessages() throws Exception {
        try (var engine = TestEngine.withLimits(home, "unpaged-idle-messages=80");
                var connection = engine.core()) {
            var session = connection.createSession();
            session.createConsumer(session.createQueue("consumed"), "absent = 1");

            for (var queue : List.of("first", "consumed", "idle")) {
                fill(connection, queue, 100, 20);
            }
            fill(connection, "small", 10, 20);

            assertThat(List.of("first", "consumed", "idle", "small"))
                    .filteredOn(queue -> engine.gate(queue).getPagingStore().isStorePaging())
                    .containsExactly("idle");
            assertThat(engine.take("idle", 100)).isEqualTo(bodies("idle", 100, 20));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"DLQ", "ExpiryQueue"})
    void undeliverableMessagesArePagedEarlyEvenAsTheOnlyBacklog(String queue) throws Exception {

        try (var engine = TestEngine.withLimits(home, "unpaged-idle-messages=80");
                var connection = engine.core()) {
            fill(connection, queue, 70, 20);
            assertThat(engine.gate(queue).getPagingStore().isStorePaging()).isFalse();

            fill(connection, queue, 30, 20);

            assertThat(engine.gate(queue).getPagingStore().isStorePaging()).isTrue();
            engine.restart();
            assertThat(engine.take(queue, 100))
                    .containsExactlyElementsOf(
                            Stream.concat(bodies(queue, 70, 20).stream(), bodies(queue, 30, 20).stream())
                                    .toList());
        }
    }

    @Test
    void pagesLargerThanCacheAreReadWithinBudget() throws Exception {
        try (var spacious = TestEngine.with(home, ALWAYS_PAGING);
                var connection = spacious.core()) {
            fill(connection, "orders", 200, 10_000);
            assertThat(spacious.gate().getPagingStore().getNumberOfPages()).isEqualTo(1);
        }

        try (var engine = engine(SHIPPED);
                var connection = engine.core()) {
            var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            var received = receive(session.createConsumer(session.createQueue("orders")), 200);

            assertThat(abbreviated(received)).isEqualTo(abbreviated(bodies("orders", 200, 10_000)));
            assertWithinBudget(engine);
        }
    }

    @Test
    void unacknowledgedMessagesAreEvictedAndRedeliveredIntact() throws Exception {
        try (var engine = engine(SHIPPED);
                var connection = engine.amqp()) {
            fill(connection, "orders", 400, 10_000);
            var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            receive(session.createConsumer(session.createQueue("orders")), 400);
            assertWithinBudget(engine);

            session.close();

            assertThat(engine.take("orders", 400)).isEqualTo(bodies("orders", 400, 10_000));
        }
    }

    @Test
    void consumerCanFillTransactionWhileOthersNeverAcknowledge() throws Exception {
        try (var engine = engine(ALWAYS_PAGING);
                var connection = engine.core()) {
            fill(connection, "hoarded", 1500, 10);
            fill(connection, "orders", 600, 10);
            var hoarder = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            receive(hoarder.createConsumer(hoarder.createQueue("hoarded")), 850);

            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var consumer = session.createConsumer(session.createQueue("orders"));
            var received = new ArrayList<String>();
            for (var batch = 0; batch < 3; batch++) {
                received.addAll(receive(consumer, 200));
                session.commit();
            }

            assertThat(received).isEqualTo(bodies("orders", 600, 10));
        }
    }

    @Test
    void consumersThatNeverAcknowledgeCannotLoadWholeBacklog() throws Exception {
        try (var engine = engine(ALWAYS_PAGING);
                var connection = engine.core()) {
            fill(connection, "hoarded", 4000, 10);
            fill(connection, "orders", 100, 10);
            var hoarder = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            hoarder.createConsumer(hoarder.createQueue("hoarded")).setMessageListener(message -> {});
            await().atMost(WAIT).until(() -> engine.gate("hoarded").getDeliveringCount() > 1000);

            assertThat(engine.take("orders", 100)).isEqualTo(bodies("orders", 100, 10));
            await().during(Duration.ofMillis(500))
                    .until(() -> engine.gate("hoarded").getDeliveringCount() < 1500);
        }
    }

    @Test
    void selectorFindsMessageBehindBacklogLargerThanCache() throws Exception {
        try (var engine = engine(SHIPPED);
                var connection = engine.core()) {
            fill(connection, "orders", 400, 10_000);
            var session = connection.createSession();

            var consumer = session.createConsumer(session.createQueue("orders"), "number = 399");

            assertThat(receive(consumer, 1)).containsExactly(body("orders", 399, 10_000));
            assertWithinBudget(engine);
        }
    }

    @Test
    void idleBacklogsLeaveMemoryForConsumedQueue() throws Exception {
        try (var engine = engine(SHIPPED);
                var connection = engine.core()) {
            for (var n = 0; n < 8; n++) {
                fill(connection, "idle" + n, 40, 10_000);
            }
            var session = connection.createSession();
            var consumer = session.createConsumer(session.createQueue("orders"));

            fill(connection, "orders", 10, 10_000);

            assertThat(engine.gate("idle7").getPagingStore().isPaging()).isTrue();
            assertThat(engine.gate("orders").getPagingStore().isPaging()).isFalse();
            assertThat(receive(consumer, 10)).isEqualTo(bodies("orders", 10, 10_000));
        }
    }

    @Test
    void addressReusesItsPageWhenMemoryIsTooFullToStopPaging() throws Exception {
        var blocking = "</address-setting><address-setting match=\"blocking\">"
                + "<address-full-policy>BLOCK</address-full-policy>";
        try (var engine = engine(SHIPPED + blocking);
                var connection = engine.amqp()) {
            fill(connection, "blocking", 200, 10_000);
            engine.create();
            var pages = engine.gate().getPagingStore();

            for (var n = 0; n < 10; n++) {
                engine.send("message " + n);
                assertThat(engine.take("orders", 1)).containsExactly("message " + n);
                pages.getCursorProvider().scheduleCleanup().get();
            }

            assertThat(pages.getCurrentWritingPage()).isEqualTo(1);
        }
    }

    @Test
    void acknowledgementsOfLongBacklogDoNotAccumulate() throws Exception {
        try (var engine = engine(SHIPPED.replace("<max-size-bytes>20M", "<max-size-bytes>0"));
                var connection = engine.amqp()) {
            fill(connection, "orders", 3000, 10);
            var session = connection.createSession();

            receive(session.createConsumer(session.createQueue("orders")), 2500);

            var journal = engine.server().getStorageManager().getMessageJournal();
            await().atMost(WAIT).until(() -> journal.getNumberOfRecords() < 500);
        }
    }

    @Test
    void committedTransactionsAreCleanedUpWithoutLosingOrRevivingMessages() throws Exception {
        var committed = 700;
        try (var engine = engine(ALWAYS_PAGING)) {
            var server = engine.server();
            try (var connection = engine.core()) {
                var session = connection.createSession(Session.SESSION_TRANSACTED);
                var topic = session.createTopic("news");
                session.createSharedDurableConsumer(topic, "absent").close();
                session.createSharedDurableConsumer(topic, "late").close();
                var open = connection.createSession(Session.SESSION_TRANSACTED);
                var producer = session.createProducer(null);
                for (var n = 0; n < committed; n++) {
                    producer.send(topic, session.createTextMessage(body("news", n, 10)));
                    producer.send(session.createQueue("orders"), session.createTextMessage(body("orders", n, 10)));
                    session.commit();
                    if (n % 100 == 1) {
                        producer.send(topic, session.createTextMessage("rolled back"));
                        session.rollback();
                        open.createProducer(topic).send(open.createTextMessage("never committed"));
                    }
                }

                await().atMost(WAIT)
                        .until(() -> server.getPagingManager().getTransactions().size() < committed / 2);

                open.rollback();
                assertThat(subscribed(connection, "late", committed)).isEqualTo(bodies("news", committed, 10));
            }

            engine.restart();

            try (var connection = engine.core()) {
                assertThat(subscribed(connection, "absent", committed)).isEqualTo(bodies("news", committed, 10));
            }
            assertThat(engine.take("orders", committed)).isEqualTo(bodies("orders", committed, 10));
        }
    }

    @Test
    void queueWithSmallReadAheadRemovesExpiredMessagesPromptly() throws Exception {
        var clock = new SettableClock();
        try (var engine = TestEngine.with(home, ALWAYS_PAGING, EngineSettings.of(Map.of(), BUDGET), clock);
                var connection = engine.core()) {
            engine.create();
            for (var n = 0; n < 4; n++) {
                fill(connection, "idle" + n, 600, 10);
                engine.gate("idle" + n).forceDelivery();
            }
            fill(connection, "orders", 1500, 10);

            clock.advance(Duration.ofDays(20));

            await().atMost(Duration.ofSeconds(20)).until(() -> engine.gate().getMessageCount() == 0);
        }
    }

    @Test
    void expiryScanReadsOnlyThoseEvictedMessagesThatHaveExpired() throws Exception {
        try (var engine = engine(ALWAYS_PAGING);
                var connection = engine.core()) {
            fill(connection, "orders", 20, 10);
            var session = connection.createSession();
            var queue = engine.gate();
            queue.forceDelivery();
            await().until(() -> readAhead(queue) == 20);
            fill(connection, "other", 300, 10_000);
            // Reading more than the cache holds evicts the first queue's messages.
            var others = session.createBrowser(session.createQueue("other")).getEnumeration();
            while (others.hasMoreElements()) {
                others.nextElement();
            }

            // The replicated store keeps pages under other names, so their reads cannot be recognized there.
            assumingThat(TestEngine.usesLocalStorage(), () -> {
                var pages = queue.getPagingStore().getFolder().toPath();
                var whileScanning = FileReads.count(pages, ".page", () -> scanForExpiry(queue));
                var whileReading = FileReads.count(pages, ".page", () -> readContents(queue));

                assertThat(whileScanning).isZero();
                assertThat(whileReading).as("reads of the evicted messages").isPositive();
            });

            var producer = session.createProducer(session.createQueue("orders"));
            producer.setTimeToLive(1000);
            producer.send(session.createTextMessage("expiring"));
            fill(connection, "other", 300, 10_000);
            await().atMost(WAIT).until(() -> {
                scanForExpiry(queue);
                return queue.getMessagesExpired() == 1;
            });
            assertThat(engine.take("orders", 20)).isEqualTo(bodies("orders", 20, 10));
        }
    }

    @Test
    void messagesFarAheadOfEveryReaderAreNotCached() throws Exception {
        try (var engine = TestEngine.with(home, ALWAYS_PAGING + "<max-read-page-messages>10</max-read-page-messages>");
                var connection = engine.core()) {
            var memory = engine.pagingMemory();
            fill(connection, "orders", 100, 10);
            engine.gate().getPagingStore().forceAnotherPage();
            fill(connection, "orders", 1100, 10);
            var cached = memory.cachedBytes();

            fill(connection, "orders", 1000, 10);

            assertThat(memory.cachedBytes()).isEqualTo(cached);
            var session = connection.createSession();
            assertThat(receive(session.createConsumer(session.createQueue("orders")), 2200))
                    .endsWith(bodies("orders", 1000, 10).toArray(String[]::new));
        }
    }

    @Test
    void backlogsWithoutConsumersAreReadOnlyAfterDelayAtStart() throws Exception {
        var queues = List.of("first", "second", "third");
        try (var engine = engine(ALWAYS_PAGING)) {
            try (var connection = engine.core()) {
                for (var queue : queues) {
                    fill(connection, queue, 20, 10);
                }
            }
            var stopped = new AtomicLong();

            engine.restart(() -> stopped.set(System.nanoTime()));

            assertThat(engine.take("first", 20)).isEqualTo(bodies("first", 20, 10));
            await().atMost(WAIT).until(() -> readAhead(engine.gate("third")) == 20);
            assertThat(Duration.ofNanos(System.nanoTime() - stopped.get())).isGreaterThan(Duration.ofSeconds(2));
            await().atMost(WAIT).until(() -> readAhead(engine.gate("second")) == 20);
        }
    }

    private static int readAhead(GateQueue queue) {
        var count = 0;
        try (var references = queue.iterator()) {
            for (; references.hasNext(); references.next()) {
                count++;
            }
        }
        return count;
    }

    private static void readContents(GateQueue queue) {
        try (var references = queue.iterator()) {
            references.forEachRemaining(MessageReference::getMessage);
        }
    }

    private static void scanForExpiry(GateQueue queue) throws InterruptedException {
        var done = new CountDownLatch(1);
        queue.expireReferences(done::countDown);
        assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
    }

    private static void assertWithinBudget(TestEngine engine) {
        var server = engine.server();
        assertThat(engine.pagingMemory().cachedBytes()).isLessThanOrEqualTo(BUDGET.bytes(Share.PAGE_CACHE));
        assertThat(server.getPagingManager().getGlobalSize()).isLessThan(BUDGET.bytes(Share.UNPAGED_MESSAGES));
    }

    private static void fill(Connection connection, String queue, int count, int bytes) throws JMSException {
        try (var session = connection.createSession(Session.SESSION_TRANSACTED)) {
            var producer = session.createProducer(session.createQueue(queue));
            var batch = bytes > 1000 ? 10 : 100;
            for (var n = 0; n < count; n++) {
                var message = session.createTextMessage(body(queue, n, bytes));
                message.setIntProperty("number", n);
                producer.send(message);
                if ((n + 1) % batch == 0) {
                    session.commit();
                }
            }
            session.commit();
        }
    }

    private static List<String> subscribed(Connection connection, String name, int count) throws JMSException {
        try (var session = connection.createSession(Session.DUPS_OK_ACKNOWLEDGE)) {
            return receive(session.createSharedDurableConsumer(session.createTopic("news"), name), count);
        }
    }

    private static List<String> receive(MessageConsumer consumer, int count) throws JMSException {
        var bodies = new ArrayList<String>();
        while (bodies.size() < count) {
            var message = consumer.receive(WAIT.toMillis());
            assertThat(message).as("message %d of %d", bodies.size(), count).isNotNull();
            bodies.add(text(message));
        }
        return bodies;
    }

    private static String text(Message message) {
        try {
            return message.getBody(String.class);
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }

    /** Abbreviates the bodies to keep assertion failures readable. */
    private static String abbreviated(List<String> bodies) {
        return bodies.stream()
                .map(body -> body.substring(0, body.lastIndexOf(':')) + "#" + body.hashCode())
                .collect(Collectors.joining(" "));
    }

    private static List<String> bodies(String queue, int count, int bytes) {
        return IntStream.range(0, count).mapToObj(n -> body(queue, n, bytes)).toList();
    }

    private static String body(String queue, int number, int bytes) {
        return queue + ":" + number + ":"
                + String.valueOf((char) ('a' + number % 26)).repeat(bytes);
    }
}
