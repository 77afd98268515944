/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.storage.DiskLimit;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.io.IOCriticalErrorListener;
import org.apache.activemq.artemis.core.io.SequentialFileFactory;
import org.apache.activemq.artemis.core.journal.impl.JournalFile;
import org.apache.activemq.artemis.core.journal.impl.JournalImpl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A message journal whose compaction takes the free disk space into account. Artemis starts a compaction even if the copy of the
 * live records fills the disk, and frees space only when it begins another file, which may never happen while producers are rejected.
 */
class DiskAwareJournal extends JournalImpl {
    private static final Logger LOG = LoggerFactory.getLogger(DiskAwareJournal.class);

    /** The most that the Raft log is expected to hold of one compaction. Checkpoints delete its older part. */
    private static final long LOG_BYTES_MAX = 128L << 20;

    /** The pause after a compaction that freed no file. The ends of files and open transactions also count as unused. */
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(30);

    private final Executor compactions;
    private final LongSupplier freeBytes;
    private final long minFreeBytes;
    private final LogLimiter warnings = new LogLimiter(Duration.ofMinutes(10), System::nanoTime);
    private volatile long retryAt = System.nanoTime();

    DiskAwareJournal(
            JournalExecutorFactory executors,
            Configuration config,
            SequentialFileFactory files,
            IOCriticalErrorListener errors,
            LongSupplier freeBytes) {
        super(
                executors,
                config.getJournalFileSize(),
                config.getJournalMinFiles(),
                config.getJournalPoolFiles(),
                config.getJournalCompactMinFiles(),
                config.getJournalCompactPercentage(),
                config.getJournalFileOpenTimeout(),
                files,
                "activemq-data",
                "amq",
                files.getMaxIO(),
                0,
                errors,
                config.getJournalMaxAtticFiles());
        this.freeBytes = freeBytes;
        compactions = executors.compactions();
        minFreeBytes = DiskLimit.of(config).nodeFreeBytes();
    }

    /** Compacts in the background if that frees a file and half of what it copies. Must be called periodically while the disk is full. */
    void freeSpace() {
        compactions.execute(() -> {
            var live = liveBytes();
            var unusedBytes = (long) getDataFilesCount() * getFileSize() - live;
            if (unusedBytes >= Math.max(getFileSize(), live / 2) && System.nanoTime() - retryAt >= 0) {
                compact();
            }
        });
    }

    /** Does nothing if the copy would come close to filling the disk. */
    @Override
    public synchronized void compact() {
        var live = liveBytes();
        var free = freeBytes.getAsLong();
        if (free - live - Math.min(live, LOG_BYTES_MAX) >= Math.min(free, minFreeBytes) / 2) {
            var files = getDataFilesCount();
            super.compact();
            if (getDataFilesCount() >= files) {
                retryAt = System.nanoTime() + RETRY_PAUSE.toNanos();
            }
        } else if (warnings.allows()) {
            LOG.warn(
                    "Postponing the compaction of the message journal, because {} MB of free disk space are too little to"
                            + " copy its {} MB of messages. Consume or purge them, or free disk space",
                    free >> 20,
                    live >> 20);
        }
    }

    private long liveBytes() {
        return Arrays.stream(getDataFiles()).mapToLong(JournalFile::getLiveSize).sum();
    }
}
