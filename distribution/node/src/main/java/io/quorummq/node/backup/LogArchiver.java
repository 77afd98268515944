/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.backup;

import io.quorummq.core.file.FileFailure;
import io.quorummq.core.file.FileTrees;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Poller;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.archive.ArchiveLog;
import io.quorummq.replication.archive.ArchivePosition;
import io.quorummq.replication.archive.HistoryDivergedException;
import io.quorummq.replication.archive.LogFollower;
import io.quorummq.replication.archive.LogSource;
import io.quorummq.replication.archive.RestorePoints;
import io.quorummq.replication.backup.BackupFiles;
import io.quorummq.replication.backup.ScheduledBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Archives the committed log entries of all shards beside this node's scheduled backups, and applies the retention.
 * Each node has its own archive, so nodes need no coordination. The cluster never waits for it.
 */
public final class LogArchiver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogArchiver.class);
    private static final Duration PERIOD = Duration.ofMillis(500);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);
    private static final Duration LAG_MAX = Duration.ofMinutes(1);
    private static final Duration STOP_MAX = Duration.ofSeconds(5);
    private static final Duration DIVERGENCE_WARNING = Duration.ofDays(1);

    private final UUID cluster;
    private final BackupSettings settings;
    private final BackupDirectory directory;
    private final BackupWriter writer;
    private final LogSource source;
    private final InstantSource wall;
    private final ExecutorService thread = Threads.single("log-archiver");
    private final CountDownLatch stopping = new CountDownLatch(1);
    private volatile long untilMillis;
    private volatile Optional<String> problem = Optional.empty();
    private volatile Optional<String> divergence = Optional.empty();

    /** An earlier backup may be of a history that the cluster has left. */
    private volatile Instant sameHistorySince;

    /** The last backup that the archive was found to continue. */
    private @Nullable Path continued;

    /** Creates the archiver of a node whose settings have a directory. */
    public LogArchiver(
            String self,
            UUID cluster,
            BackupSettings settings,
            BackupWriter writer,
            LogSource source,
            InstantSource wall) {
        this.cluster = cluster;
        this.settings = settings;
        this.writer = writer;
        this.source = source;
        this.wall = wall;
        directory = new BackupDirectory(settings.directory().orElseThrow(), cluster, self);
        untilMillis = wall.millis();
        sameHistorySince = wall.instant();
    }

    /** Starts archiving as soon as there is a backup to continue. */
    public void start() {
        thread.execute(() -> {
            try {
                while (!thread.isShutdown()) {
                    pause(archiveUntilFailure());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Returns the pause before the next attempt. */
    private Duration archiveUntilFailure() throws InterruptedException {
        try {
            if (directory.backups().isEmpty() && directory.archives().isEmpty()) {
                return PERIOD;
            }
            try (var log = open();
                    var follower = new LogFollower(log, source, Poller.SYSTEM)) {
                archive(log, follower);
            }
        } catch (HistoryDivergedException e) {
            LOG.error(
                    "Ending the log archive and beginning a new one, because {}. Only the old one has the lost writes",
                    e.getMessage());
            sameHistorySince = wall.instant();
            divergence = Optional.of("a new log archive began at " + sameHistorySince + ", because " + e.getMessage());
            return PERIOD;
        } catch (IOException | RuntimeException e) {
            var reason = Optional.of(e instanceof IOException io ? FileFailure.text(io) : FutureFailure.text(e));
            if (!reason.equals(problem) && !thread.isShutdown()) {
                LOG.error(
                        "Failed to archive the Raft logs in {}: {}. Will retry every {} s.",
                        directory.path(),
                        reason.get(),
                        RETRY_PAUSE.toSeconds());
            }
            problem = reason;
        }
        return RETRY_PAUSE;
    }

    private ArchiveLog open() throws IOException {
        var guard = new FreeSpaceGuard(
                directory.path().toFile()::getUsableSpace,
                settings.minFreeBytes() + writer.reservedBytes(directory.path()),
                () -> false,
                "free some space, or lower 'archive-seconds' of BackupPlugin");
        continued = null;
        for (var archive : directory.archives()) {
            if (ArchiveLog.canContinue(archive, cluster)) {
                return new ArchiveLog(archive, cluster, ArchivePosition.EMPTY, guard, System::nanoTime);
            }
        }
        guard.beforeWrite(1); // Each attempt on a full disk would leave another directory.
        var path = directory.newArchive(wall.instant(), UUID.randomUUID());
        var backup = directory.backups().stream()
                .findFirst()
                .filter(newest -> newest.metadata().taken().isAfter(sameHistorySince));
        return backup.isPresent()
                ? ArchiveLog.after(new BackupFiles(backup.get().path()), path, guard, System::nanoTime)
                : new ArchiveLog(path, cluster, ArchivePosition.EMPTY, guard, System::nanoTime);
    }

    private void archive(ArchiveLog log, LogFollower follower) throws IOException, InterruptedException {
        for (var prunedAt = 0L; !thread.isShutdown(); ) {
            if (prunedAt != log.segmentNumber()) {
                prunedAt = log.segmentNumber();
                applyRetention(log);
            }
            var batch = follower.poll();
            problem = follower.problem();
            if (follower.position().untilMillis() > 0) {
                untilMillis = follower.position().untilMillis();
            }
            if (!batch.isFull()) {
                pause(PERIOD);
            }
        }
        var _ = follower.poll();
        log.finish();
    }

    private void pause(Duration time) throws InterruptedException {
        var _ = stopping.await(time.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Keeps what follows the last backup before the retention period, or else the oldest backup. */
    private void applyRetention(ArchiveLog log) throws IOException {
        var earliest = wall.instant().minus(settings.archiveRetention());
        var backups = directory.backups();
        var first = backups.stream()
                .filter(backup -> !backup.metadata().taken().isAfter(earliest))
                .findFirst()
                .or(() -> backups.stream().reduce((newer, older) -> older));
        if (first.isEmpty() || !isContinued(first.get().path(), log)) {
            return;
        }
        log.deleteCoveredBy(first.get().metadata().indexes(), 0);
        var needed = Collections.min(List.of(
                earliest, ScheduledBackup.at(first.get().path()).orElseThrow().started()));
        for (var ended : directory.archives()) {
            if (!ended.equals(log.directory())
                    && Files.getLastModifiedTime(ended).toInstant().isBefore(needed)) {
                FileTrees.delete(ended);
                LOG.info("Deleted {}, which ended before the retention period", ended);
            }
        }
    }

    private boolean isContinued(Path backup, ArchiveLog log) {
        try {
            if (!backup.equals(continued) && RestorePoints.continues(log.directory(), backup)) {
                continued = backup;
            }
        } catch (IOException e) {
            LOG.warn("Keeping the log archive before backup {}: {}", backup, FileFailure.text(e));
        }
        return backup.equals(continued);
    }

    /** Returns the age of the oldest confirmed write that the archive may lack. */
    public Duration lag() {
        return Duration.ofMillis(Math.max(0, wall.millis() - untilMillis));
    }

    /** Describes what is wrong with the archive, if anything. */
    public Optional<String> problem() {
        var lag = lag();
        return problem.map(reason -> "the log archive cannot be written: " + reason)
                .or(() -> Optional.of("the log archive is " + lag.toSeconds() + " s behind")
                        .filter(text -> lag.compareTo(LAG_MAX) > 0))
                .or(() ->
                        divergence.filter(text -> wall.instant().isBefore(sameHistorySince.plus(DIVERGENCE_WARNING))));
    }

    /** Archives the last entries and closes the segment. Does not wait long, because the storage may hang. */
    @Override
    public void close() {
        thread.shutdown();
        stopping.countDown();
        try {
            if (!thread.awaitTermination(STOP_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("Timed out waiting for the log archive to close");
                thread.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
