/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.core.file.FileTrees;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Poller;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.StoredBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an archive up to date with a cluster. A shard that is missing is copied in the background, one at a time, while
 * the logs of the others keep arriving. Not thread-safe.
 */
public final class LogFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogFollower.class);

    /** How often an idle cluster is recorded as such. */
    private static final Duration IDLE_PERIOD = Duration.ofSeconds(1);

    private static final Duration COPY_RETRY_PAUSE = Duration.ofSeconds(1);
    private static final Duration COPY_STOP_MAX = Duration.ofSeconds(30);

    private final ArchiveLog log;
    private final LogSource source;
    private final CopyListener copies;
    private final Poller poller;
    private final ExecutorService copier = Threads.single("shard-copy");
    private @Nullable Future<ShardBase> copy;
    private Optional<String> copyFailure = Optional.empty();
    private ArchivePosition position;
    private long appendedAt;

    /** Protects the state that the copy of a shard is going to replace. */
    interface CopyListener {
        /** Is called on the polling thread. */
        default void beforeCopy() throws IOException {}

        /** Is called in the background. The copy is used only if this succeeds. */
        default void afterCopy(ShardBase base, Path files) throws IOException {}
    }

    /** Creates the follower of an archive, in which a copy replaces nothing. */
    public LogFollower(ArchiveLog log, LogSource source, Poller poller) {
        this(log, source, new CopyListener() {}, poller);
    }

    LogFollower(ArchiveLog log, LogSource source, CopyListener copies, Poller poller) {
        this.copies = copies;
        this.log = log;
        this.source = source;
        this.poller = poller;
        position = log.position();
        appendedAt = poller.nanoTicker().getAsLong() - IDLE_PERIOD.toNanos();
    }

    /** Reads one batch, and returns it when its entries are durable. */
    public LogBatch poll() throws IOException, InterruptedException {
        log.requireSameHistory();
        finishCopy();
        var batch = read();
        var before = log.position();
        var after = batch.entries().isEmpty() ? batch.advance(before) : null;
        if (after == null
                || after.isConsistent() != before.isConsistent()
                || !after.indexes().equals(before.indexes())
                || poller.since(appendedAt).compareTo(IDLE_PERIOD) >= 0) {
            log.append(batch);
            appendedAt = poller.nanoTicker().getAsLong();
            after = log.position();
        }
        position = after.untilMillis() >= position.untilMillis()
                ? after
                : new ArchivePosition(after.indexes(), after.isConsistent(), position.untilMillis());
        if (copy == null && !position.absentShards().isEmpty()) {
            int shard = position.absentShards().get(0);
            var isRetry = copyFailure.isPresent();
            var directory = log.directory();
            copies.beforeCopy();
            copy = copier.submit(() -> copy(shard, directory, isRetry));
        }
        return batch;
    }

    private LogBatch read() throws IOException, InterruptedException {
        try {
            return source.read(log.position().indexes(), log.lastWrites());
        } catch (HistoryDivergedException e) {
            log.markDiverged(e.shard());
            throw e;
        }
    }

    private ShardBase copy(int shard, Path archive, boolean isRetry) throws IOException, InterruptedException {
        if (isRetry) {
            poller.sleep(COPY_RETRY_PAUSE);
        }
        var staging = archive.resolve(ShardBase.PREFIX + shard + ".partial");
        source.seed(shard, staging, log.guard());
        source.shard(shard).copyInto(staging, log.guard(), poller);
        var summary = StoredBackup.verify(LocalDisk.forReading(staging));
        var base = new ShardBase(shard, summary.position().index(), summary.clockMillis());
        copies.afterCopy(base, staging);
        FileTrees.delete(base.directoryIn(archive));
        Files.move(staging, base.directoryIn(archive));
        SyncedFiles.syncDirectory(archive);
        return base;
    }

    private void finishCopy() throws IOException, InterruptedException {
        var running = copy;
        if (running == null || !running.isDone()) {
            return;
        }
        copy = null;
        try {
            var base = running.get();
            log.append(base);
            copyFailure = Optional.empty();
            LOG.info("Copied shard {} up to entry {} to {}", base.shard(), base.index(), log.directory());
        } catch (ExecutionException e) {
            var reason = Optional.of(
                    "failed to copy a shard: " + FutureFailure.cause(e).getMessage());
            if (!reason.equals(copyFailure)) {
                LOG.warn("{}: {}. Will retry.", log.directory(), reason.get());
            }
            copyFailure = reason;
        }
    }

    /** Returns the position after the last batch. While the cluster is idle, its time is ahead of the log's. */
    public ArchivePosition position() {
        return position;
    }

    /** Returns why the last copy of a shard failed, if it did. */
    public Optional<String> problem() {
        return copyFailure;
    }

    /** Stops a running copy. The log stays open. */
    @Override
    public void close() {
        copier.shutdownNow();
        var wasInterrupted = Thread.interrupted();
        try {
            if (!copier.awaitTermination(COPY_STOP_MAX.toSeconds(), TimeUnit.SECONDS)) {
                LOG.warn("Timed out waiting for the copy of a shard in {} to stop", log.directory());
            }
        } catch (InterruptedException e) {
            wasInterrupted = true;
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
