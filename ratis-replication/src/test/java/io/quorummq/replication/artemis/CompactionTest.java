/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.artemis.ReplicatedFileFactory.WritePolicy;
import io.quorummq.replication.leadership.HeldLog;
import io.quorummq.replication.leadership.LogWriterLimits;
import java.io.File;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.journal.impl.JournalImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests journal compaction, which writes whole files through the single Raft log that all producers wait for. */
final class CompactionTest {
    private static final int FILE_BYTES = 10 << 20;
    private static final int RECORDS = 200;
    private static final int RECORD_BYTES = 64 << 10;
    private static final int MEGABYTE_WITH_HEADERS = 1025 << 10;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private File directory;
    private HeldLog log;
    private JournalImpl journal;

    @BeforeEach
    void fillMoreThanOneFile(@TempDir File temporary) throws Exception {
        directory = temporary;
        log = new HeldLog(directory.toPath(), LogWriterLimits.DEFAULT);
        journal = startedJournal();
        journal.loadInternalOnly();
        for (var id = 0; id < RECORDS; id++) {
            journal.appendAddRecord(id, (byte) 1, body(id), true);
        }
    }

    @AfterEach
    void stop() throws Exception {
        log.release();
        journal.stop();
        log.close();
    }

    @Test
    void producersWaitBehindAtMostOneMegabyteAndAllRecordsAreKept() throws Exception {
        log.hold();
        var compaction = compact();

        var waitingMost = 0L;
        while (!compaction.isDone()) {
            await().pollInterval(Duration.ofMillis(5))
                    .atMost(PATIENCE)
                    .until(() -> log.isHolding() || compaction.isDone());
            waitingMost = Math.max(waitingMost, log.writer.waitingBytes());
            if (log.isHolding()) {
                log.commitOne();
            }
        }

        assertThat(waitingMost).isLessThan(MEGABYTE_WITH_HEADERS);
        assertThat(log.writer.isFenced()).isFalse();
        log.release();
        journal.stop();
        log.files().sync();
        journal = startedJournal();
        var records = new ArrayList<RecordInfo>();
        journal.load(records, new ArrayList<>(), null);
        assertThat(records).hasSize(RECORDS).allSatisfy(kept -> {
            assertThat(kept.compactCount).isEqualTo((short) 1);
            assertThat(kept.data).isEqualTo(body(kept.id));
        });
    }

    /** A record ends with its size, which is 512 here and so ends with a zero. */
    @Test
    void paddingOfCompactedFilesStaysOutOfTheLog() throws Exception {
        for (var id = 0; id < RECORDS; id++) {
            journal.appendDeleteRecord(id, true);
        }
        var logged = new AtomicLong();
        log.onCommit(entry -> logged.addAndGet(entry.encode().remaining()));
        var last = new byte[512 - JournalImpl.SIZE_ADD_RECORD - 1];
        journal.appendAddRecord(RECORDS, (byte) 1, last, true);

        compact().join();
        journal.stop();
        log.files().sync();

        assertThat(logged.get()).isLessThan(FILE_BYTES / 100);
        journal = startedJournal();
        var records = new ArrayList<RecordInfo>();
        journal.load(records, new ArrayList<>(), null);
        assertThat(records)
                .singleElement()
                .satisfies(kept -> assertThat(kept.data).isEqualTo(last));
    }

    private CompletableFuture<Void> compact() {
        return CompletableFuture.runAsync(journal::compact, task -> new Thread(task).start());
    }

    private JournalImpl startedJournal() {
        var errors = new FencingErrorListener(log.files());
        var files =
                new ReplicatedFileFactory(errors, ReplicatedStorageManager.MESSAGES, directory, WritePolicy.ESSENTIAL);
        var started = new JournalImpl(FILE_BYTES, 2, 2, 0, 0, files, "data", "amq", files.getMaxIO());
        started.start();
        return started;
    }

    private static byte[] body(long id) {
        var bytes = new byte[RECORD_BYTES];
        new Random(id).nextBytes(bytes);
        return bytes;
    }
}
