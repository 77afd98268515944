/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.artemis.ReplicatedFileFactory.WritePolicy;
import io.quorummq.replication.leadership.HeldLog;
import io.quorummq.replication.leadership.LogWriterLimits;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.utils.actors.OrderedExecutorFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the message journal frees space on a full disk, and that its compaction does not fill the disk. */
final class DiskAwareJournalTest {
    private static final int FILE_BYTES = 256 << 10;
    /** Only one fits into a file, so that a compacted journal still has unused space. */
    private static final int RECORD_BYTES = 130 << 10;

    private static final int RECORDS = 10;
    private static final int MESSAGES = 100;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final JournalExecutorFactory executors = new JournalExecutorFactory(new OrderedExecutorFactory(threads));
    private final AtomicInteger compactions = new AtomicInteger();
    private volatile long freeBytes = Long.MAX_VALUE;

    @TempDir
    Path directory;

    private HeldLog log;

    @BeforeEach
    void open() throws IOException {
        log = new HeldLog(Files.createDirectory(directory.resolve("store")), LogWriterLimits.DEFAULT);
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
        log.close();
    }

    @Test
    void consumedMessagesLeaveTheJournalWhileProducersAreRejected() throws Exception {
        var isFull = new AtomicBoolean();
        var fixture = new EngineFixture(directory.resolve("home"))
                .with("<journal-file-size>" + FILE_BYTES
                        + "</journal-file-size><disk-scan-period>20</disk-scan-period>");
        try (var engine = fixture.engine(fixture.storage(log.files()).fullWhile(isFull::get, () -> 0))) {
            engine.start();
            try (var connection = fixture.core()) {
                var session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
                var producer = session.createProducer(session.createQueue("backlog"));
                for (var sent = 0; sent < MESSAGES; sent++) {
                    var message = session.createBytesMessage();
                    message.writeBytes(new byte[30 << 10]);
                    producer.send(message);
                }
                assertThat(journalFiles()).isGreaterThan(10);
                var consumer = session.createConsumer(session.createQueue("backlog"));
                for (var received = 0; received < MESSAGES; received++) {
                    assertThat(consumer.receive(PATIENCE.toMillis())).isNotNull();
                }
            }

            isFull.set(true);

            await().atMost(PATIENCE).until(() -> journalFiles() <= 6);
        }
    }

    @Test
    void compactionWaitsUntilItsCopyFitsAndStopsWhenItFreesNothing() throws Exception {
        var journal = startedJournal();
        try {
            for (var id = 0; id < RECORDS; id++) {
                journal.appendAddRecord(id, (byte) 1, new byte[RECORD_BYTES], true);
            }
            for (var id = 0; id < RECORDS; id += 2) {
                journal.appendDeleteRecord(id, true);
            }
            var liveBytes = (long) RECORDS / 2 * RECORD_BYTES;

            freeBytes = 2 * liveBytes;
            journal.scheduleCompactAndBlock(60);
            freeSpace(journal);
            assertThat(compactions).hasValue(0);

            freeBytes = 5 * liveBytes;
            freeSpace(journal);
            assertThat(journal.getDataFilesCount()).isEqualTo(RECORDS / 2);
            freeSpace(journal);
            freeSpace(journal);
            assertThat(compactions).hasValue(2);
            assertThat(journal.getNumberOfRecords()).isEqualTo(RECORDS / 2);
        } finally {
            journal.stop();
        }
    }

    private int journalFiles() {
        return log.files().list(ReplicatedStorageManager.MESSAGES + "/").size();
    }

    private DiskAwareJournal startedJournal() throws Exception {
        var errors = new FencingErrorListener(log.files());
        var files = new ReplicatedFileFactory(
                errors, ReplicatedStorageManager.MESSAGES, directory.toFile(), WritePolicy.ESSENTIAL);
        var config = new ConfigurationImpl().setJournalFileSize(FILE_BYTES).setJournalCompactMinFiles(0);
        var journal = new DiskAwareJournal(executors, config, files, errors, () -> freeBytes) {
            @Override
            protected void onCompactStart() {
                compactions.incrementAndGet();
            }
        };
        journal.start();
        journal.loadInternalOnly();
        return journal;
    }

    private void freeSpace(DiskAwareJournal journal) throws Exception {
        journal.freeSpace();
        CompletableFuture.runAsync(() -> {}, executors.compactions()).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
}
