/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.replication.backup.BackedUpShard;
import io.quorummq.replication.backup.BackupMetadata;
import io.quorummq.replication.backup.Restore;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.Entry;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.FileOperation;
import io.quorummq.replication.store.FormatException;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreFailureException;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.store.StoredBackup;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Restores the state of all shards at a given time, from a backup and the archive that continues it. */
public final class PointInTimeRestore {
    /** Exists in each shard of a restored cluster until the operator resumes its deliveries. */
    public static final FileName PAUSED = new FileName("cluster/paused");

    private final Path archive;
    private final Optional<Path> backup;
    private final UUID cluster;
    private final List<Long> start;
    private final ArchiveReplay replay;
    private final long untilMillis;

    /**
     * Plans a restore, and verifies the segments that it needs.
     *
     * @param backup a backup from before that time, or null to start from the archive's own copies
     * @param until the time, or null for the latest that the archive reaches
     * @throws IOException if the time cannot be restored; the message says which times can
     */
    public PointInTimeRestore(Path archive, UUID cluster, @Nullable Path backup, @Nullable Instant until)
            throws IOException {
        this.archive = archive;
        this.cluster = cluster;
        this.backup = Optional.ofNullable(backup);
        start = backup == null ? List.of() : BackupMetadata.read(backup).indexes();
        var wanted = until == null ? Long.MAX_VALUE : until.toEpochMilli();
        replay = ArchiveReplay.plan(archive, cluster, start, wanted)
                .filter(found -> found.end().untilMillis() > 0)
                .orElseThrow(() -> new IOException(
                        backup == null
                                ? "there is no backup from before that time beside " + archive
                                : archive + " does not continue the backup " + backup));
        var reached = replay.end().untilMillis();
        untilMillis = until == null ? Math.max(reached, replay.earliestMillis()) : wanted;
        if (untilMillis > Math.max(reached, replay.earliestMillis())) {
            throw new IOException(archive + " ends at " + Instant.ofEpochMilli(reached));
        }
        if (untilMillis < replay.earliestMillis()) {
            var from = replay.gapMillis() > 0
                    ? "between " + Instant.ofEpochMilli(replay.gapMillis()) + " and "
                    : "before ";
            throw new IOException(archive + " has no consistent state " + from
                    + Instant.ofEpochMilli(replay.earliestMillis()) + ", because a shard was being copied");
        }
    }

    /** Returns the time that is restored. */
    public Instant time() {
        return Instant.ofEpochMilli(untilMillis);
    }

    /**
     * Writes the stores of a new cluster, whose deliveries are paused.
     *
     * @param filesOfShard returns the absent directory of a shard's store; the caller deletes them after a failure
     * @return the restored state, as if it were a backup
     */
    public BackupMetadata into(IntFunction<Path> filesOfShard) throws IOException {
        var count = Math.max(start.size(), replay.end().indexes().size());
        var stores = new ArrayList<Store>();
        try {
            for (var shard = 0; shard < count; shard++) {
                var disk = new LocalDisk(filesOfShard.apply(shard));
                copyStart(shard, disk);
                stores.add(Store.open(disk, StoreSettings.DEFAULT));
                stores.get(shard).recover(-1);
            }
            var indexes = stores.stream().map(store -> store.applied().index()).toList();
            replay.forEachEntry(indexes, untilMillis, entry -> entry.entry().applyTo(stores.get(entry.shard())));

            var generation = Generation.latestOf(indexes).next();
            var states = new ArrayList<TableHash>();
            for (var shard = 0; shard < count; shard++) {
                pause(stores.get(shard));
                states.add(StoredBackup.beginGeneration(new LocalDisk(filesOfShard.apply(shard)), generation));
            }
            return new BackupMetadata(cluster, states, time());
        } catch (DamageException | FormatException | StoreFailureException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            stores.forEach(Store::close);
        }
    }

    private void copyStart(int shard, Disk disk) throws IOException {
        var base = replay.bases().get(shard);
        if (base == null) {
            BackedUpShard.of(backup.orElseThrow(), cluster, shard).copyTo(disk);
            return;
        }
        try (var stored = StoredBackup.open(LocalDisk.forReading(base.directoryIn(archive)))) {
            Restore.importInto(disk, stored.manifest(), stored::read);
        }
    }

    private static void pause(Store store) {
        var position =
                new LogPosition(store.applied().term() + 1, store.applied().index() + 1);
        var operations = store.table().find(PAUSED).isPresent()
                ? List.<FileOperation>of()
                : List.<FileOperation>of(new FileOperation.Create(store.table().nextId(), PAUSED));
        store.apply(position, new Entry(position.term(), 1, store.clockMillis(), operations));
        store.checkpoint().finish();
    }
}
