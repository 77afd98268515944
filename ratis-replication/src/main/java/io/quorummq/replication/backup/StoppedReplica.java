/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.consensus.StoppedLog;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.FormatException;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.SnapshotImport;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreFailureException;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.store.StoredBackup;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The files of a replica that is not being written: its last checkpoint and every log entry that it has fsynced. The
 * last entries may never have been confirmed, just as after a failover.
 */
public final class StoppedReplica implements ShardOrigin {
    private final Path files;
    private final StoppedLog log;
    private final LogPosition checkpoint;
    private final LogPosition end;
    private final long clockMillis;

    private StoppedReplica(Path files, StoppedLog log) throws IOException {
        this.files = files;
        this.log = log;
        var disk = LocalDisk.forReading(files);
        var summary = StoredBackup.summaryOf(disk);
        checkpoint = summary.position();
        end = log.endAfter(checkpoint);
        if (end.index() < summary.redoUntil() || SnapshotImport.isComplete(disk)) {
            throw new IOException("the replica in " + files + " stopped in the middle of a snapshot transfer");
        }
        var latest = new AtomicLong(summary.clockMillis());
        log.read(checkpoint.index(), end.index(), entry -> latest.accumulateAndGet(entry.clockMillis(), Math::max));
        clockMillis = latest.get();
    }

    /**
     * Examines the replica in a shard's directory, and returns empty if that has no data.
     *
     * @throws IOException if the replica is damaged
     */
    public static Optional<StoppedReplica> in(Path directory, ShardId shard) throws IOException {
        return of(ShardId.filesIn(directory), shard.logIn(directory));
    }

    /** Examines a store that has no log. */
    public static Optional<StoppedReplica> withoutLog(Path files) throws IOException {
        return of(files, files);
    }

    private static Optional<StoppedReplica> of(Path files, Path log) throws IOException {
        try {
            return Optional.of(new StoppedReplica(files, new StoppedLog(log))).filter(found -> found.end.index() >= 0);
        } catch (DamageException | FormatException | StoreFailureException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public LogPosition position() {
        return end;
    }

    @Override
    public Optional<Instant> time() {
        return clockMillis > 0 ? Optional.of(Instant.ofEpochMilli(clockMillis)) : Optional.empty();
    }

    @Override
    public TableHash copyTo(Disk disk) throws IOException {
        if (checkpoint.index() >= 0) {
            try (var stored = StoredBackup.open(LocalDisk.forReading(files))) {
                Restore.importInto(disk, stored.manifest(), stored::readUnverified);
            }
        }
        try (var copy = Store.open(disk, StoreSettings.DEFAULT)) {
            copy.recover(end.index());
            log.read(checkpoint.index(), end.index(), entry -> entry.applyTo(copy));
            return ShardCopy.complete(copy);
        }
    }
}
