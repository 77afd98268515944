/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.message.NewMessage;
import jakarta.jms.Session;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the count of a paged backlog after a restart, which uses the summaries of full pages. */
final class PageRecountTest {
    private static final String PAGES_OF_300_KB =
            "<max-size-bytes>0</max-size-bytes><page-size-bytes>300K</page-size-bytes>"
                    + "<max-read-page-messages>10</max-read-page-messages>";
    private static final String BODY = "x".repeat(10_000);
    private static final int MESSAGES = 100;

    @TempDir
    Path home;

    @Test
    void fullPagesAreCountedFromTheirSummaries() throws Exception {
        try (var engine = backlog()) {
            var bytes = engine.gate().getPersistentSize();
            assertThat(files(".summary")).hasSize(files(".page").size() - 1).hasSizeGreaterThan(2);

            // A recount that read this page would find no message on it.
            var page = files(".page").get(1);
            engine.restart(() -> overwrite(page, new byte[(int) page.toFile().length()]));

            assertCount(engine, MESSAGES);
            assertThat(engine.gate().getPersistentSize()).isEqualTo(bytes);
        }
    }

    @Test
    void pageWithOnlyPreparedMessagesSurvivesARestart() throws Exception {
        var xid = new XidImpl(new byte[] {1}, 1, new byte[] {2});
        try (var engine = TestEngine.with(home, PAGES_OF_300_KB)) {
            try (var subscriber = engine.core("id");
                    var producer = engine.xa()) {
                var session = producer.createXASession();
                subscriber
                        .createSession()
                        .createDurableSubscriber(session.createTopic("news"), "all")
                        .close();
                engine.gate("id.all").getPagingStore().startPaging();
                session.getXAResource().start(xid, XAResource.TMNOFLAGS);
                session.createProducer(session.createTopic("news")).send(session.createTextMessage("prepared"));
                session.getXAResource().end(xid, XAResource.TMSUCCESS);
                session.getXAResource().prepare(xid);
            }

            engine.restart();
            var pages = engine.gate("id.all").getPagingStore().getCursorProvider();
            await().until(() -> !engine.gate("id.all").getPageSubscription().isCounterPending());
            pages.scheduleCleanup().get();

            try (var subscriber = engine.core("id");
                    var producer = engine.xa()) {
                producer.createXASession().getXAResource().commit(xid, false);
                var session = subscriber.createSession();
                assertThat(session.createDurableSubscriber(session.createTopic("news"), "all")
                                .receive(20_000))
                        .isNotNull();
            }
        }
    }

    @Test
    void partlyConsumedPageIsCountedByItsMessages() throws Exception {
        try (var engine = backlog()) {
            engine.receive(5).forEach(delivery -> engine.delete("orders", delivery));

            engine.restart();

            assertCount(engine, MESSAGES - 5);
            assertThat(engine.take("orders", MESSAGES - 5)).hasSize(MESSAGES - 5);
            await().untilAsserted(() -> assertThat(files(".summary")).isEmpty());
            assertCount(engine, 0);
        }
    }

    @Test
    void damagedSummaryIsReplaced() throws Exception {
        try (var engine = backlog()) {
            var summary = files(".summary").get(0);
            var intact = Files.readAllBytes(summary);
            var damaged = intact.clone();
            damaged[damaged.length - 13] ^= 1;

            engine.restart(() -> overwrite(summary, damaged));

            assertCount(engine, MESSAGES);
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(Files.readAllBytes(summary)).isEqualTo(intact));
        }
    }

    @Test
    void pagesWithoutSummariesAreCountedAndThenSummarized() throws Exception {
        try (var engine = backlog()) {
            var summaries = files(".summary");

            engine.restart(() -> summaries.forEach(
                    summary -> assertThat(summary.toFile().delete()).isTrue()));

            assertCount(engine, MESSAGES);
            await().untilAsserted(() -> assertThat(files(".summary")).hasSizeGreaterThan(2));
        }
    }

    @Test
    void pagesOfCommittedTransactionsAreCountedFromTheirSummaries() throws Exception {
        try (var engine = emptyBacklog()) {
            commitInPairs(engine, MESSAGES);
            var page = files(".page").get(1);
            var intact = Files.readAllBytes(page);

            engine.restart(() -> overwrite(page, new byte[intact.length]));

            assertCount(engine, MESSAGES);

            // The messages are delivered only if the recount kept the records of their transactions.
            engine.restart(() -> overwrite(page, intact));

            assertCount(engine, MESSAGES);
            assertThat(engine.take("orders", MESSAGES)).hasSize(MESSAGES);
        }
    }

    @Test
    void rolledBackMessagesOnSummarizedPageAreNotCounted() throws Exception {
        try (var engine = emptyBacklog()) {
            commitInPairs(engine, 40);
            try (var connection = engine.core()) {
                var session = connection.createSession(Session.SESSION_TRANSACTED);
                session.createProducer(session.createQueue("orders")).send(session.createTextMessage("rolled back"));
                session.rollback();
            }
            commitInPairs(engine, MESSAGES - 40);
            assertThat(files(".summary")).hasSize(files(".page").size() - 1);

            engine.restart();

            assertCount(engine, MESSAGES);
            assertThat(engine.take("orders", MESSAGES)).hasSize(MESSAGES).containsOnly(BODY);
        }
    }

    @Test
    void preparedMessagesOnSummarizedPageAreCountedWhenTheyAreCommitted() throws Exception {
        var xid = new XidImpl("branch".getBytes(UTF_8), 1, "global".getBytes(UTF_8));
        try (var engine = emptyBacklog()) {
            commitInPairs(engine, 40);
            try (var connection = engine.xa()) {
                var session = connection.createXASession();
                var resource = session.getXAResource();
                resource.start(xid, XAResource.TMNOFLAGS);
                session.createProducer(session.createQueue("orders")).send(session.createTextMessage("prepared"));
                resource.end(xid, XAResource.TMSUCCESS);
                resource.prepare(xid);
            }
            commitInPairs(engine, MESSAGES - 40);
            assertThat(files(".summary")).hasSize(files(".page").size() - 1);

            engine.restart();

            assertCount(engine, MESSAGES);
            try (var connection = engine.xa()) {
                connection.createXASession().getXAResource().commit(xid, false);
            }
            assertCount(engine, MESSAGES + 1);
        }
    }

    @Test
    void pageWithTooManyTransactionsHasNoSummary() throws Exception {
        try (var engine = TestEngine.with(home, "<max-size-bytes>0</max-size-bytes>")) {
            engine.create();
            var pages = engine.gate().getPagingStore();
            pages.startPaging();
            for (var transactions : List.of(1000, 1001, 1)) {
                var pair = Collections.nCopies(2, new NewMessage("x".repeat(100), Duration.ZERO));
                IntStream.range(0, transactions)
                        .mapToObj(n -> engine.broker().send(engine.orders(), pair))
                        .toList()
                        .forEach(TestEngine::now);
                pages.forceAnotherPage();
            }

            engine.restart();

            assertCount(engine, 2 * 2002);
            assertThat(files(".summary")).extracting(Path::getFileName).containsExactly(Path.of("000000001.summary"));
        }
    }

    private static void commitInPairs(TestEngine engine, int messages) {
        var pair = Collections.nCopies(2, new NewMessage(BODY, Duration.ZERO));
        for (var sent = 0; sent < messages; sent += pair.size()) {
            TestEngine.now(engine.broker().send(engine.orders(), pair));
        }
    }

    private TestEngine emptyBacklog() throws Exception {
        var engine = TestEngine.with(home, PAGES_OF_300_KB);
        engine.create();
        engine.gate().getPagingStore().startPaging();
        return engine;
    }

    private TestEngine backlog() throws Exception {
        var engine = emptyBacklog();
        for (var i = 0; i < MESSAGES; i++) {
            engine.sendTo("orders", BODY, Duration.ZERO);
        }
        return engine;
    }

    private static void assertCount(TestEngine engine, long messages) {
        await().until(() -> engine.gate().getPagingStore().getCursorProvider().isRebuildDone());
        await().untilAsserted(() -> assertThat(engine.gate().getMessageCount()).isEqualTo(messages));
    }

    private List<Path> files(String extension) {
        var directories =
                Objects.requireNonNull(home.resolve("data/paging").toFile().listFiles(File::isDirectory));
        return Arrays.stream(directories)
                .map(File::listFiles)
                .filter(Objects::nonNull)
                .flatMap(Arrays::stream)
                .map(File::toPath)
                .filter(file -> file.toString().endsWith(extension))
                .sorted()
                .toList();
    }

    private static void overwrite(Path file, byte[] bytes) {
        try {
            Files.write(file, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
