/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import io.quorummq.replication.backup.BackedUpShard;
import io.quorummq.replication.backup.BackupMetadata;
import io.quorummq.replication.backup.PausedStart;
import io.quorummq.replication.backup.Restore;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.FormatException;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreFailureException;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.store.StoredBackup;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** Restores the state of all shards at a given time, from a backup and the archives that continue it. */
public final class PointInTimeRestore {
    private final UUID cluster;
    private final RestorePath path;
    private final RestoreTarget target;
    private final List<String> warnings;

    /**
     * The result of a restore.
     *
     * @param state the restored state, as if it were a backup
     * @param indexes the last entry of each shard in the source, with which another node can restore the same state
     */
    public record Result(BackupMetadata state, List<Long> indexes) {}

    PointInTimeRestore(UUID cluster, RestorePath path, RestoreTarget target, List<String> warnings) {
        this.cluster = cluster;
        this.path = path;
        this.target = target;
        this.warnings = List.copyOf(warnings);
    }

    /** Describes the files that could not be used, and the data that is left out. */
    public List<String> warnings() {
        return warnings;
    }

    /** Returns the time that is restored. */
    public Instant time() {
        return Instant.ofEpochMilli(target.millis());
    }

    /**
     * Writes the stores of a new cluster, whose deliveries are paused.
     *
     * @param filesOfShard returns the absent directory of a shard's store; the caller deletes them after a failure
     */
    public Result into(IntFunction<Path> filesOfShard) throws IOException {
        var count = path.indexes().size();
        var stores = new ArrayList<Store>();
        try {
            for (var shard = 0; shard < count; shard++) {
                var disk = new LocalDisk(filesOfShard.apply(shard));
                copyStart(shard, disk);
                stores.add(Store.open(disk, StoreSettings.DEFAULT));
                stores.get(shard).recover(-1);
            }
            var indexes = indexesOf(stores);
            var stopped = new HashSet<Integer>();
            for (var replay : path.replays()) {
                indexes = replay.forEachEntry(indexes, entry -> applyOrStop(entry, stores, stopped));
            }
            var restored = indexesOf(stores);
            if (!target.indexes().isEmpty() && !target.indexes().equals(restored)) {
                throw new IOException(target.mismatch("lead to " + restored + " at " + time()));
            }
            var generation = Generation.latestOf(restored).next();
            var states = new ArrayList<TableHash>();
            for (var shard = 0; shard < count; shard++) {
                PausedStart.mark(stores.get(shard));
                states.add(StoredBackup.beginGeneration(new LocalDisk(filesOfShard.apply(shard)), generation));
            }
            return new Result(new BackupMetadata(cluster, states, time()), restored);
        } catch (DamageException | FormatException | StoreFailureException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            stores.forEach(Store::close);
        }
    }

    private static List<Long> indexesOf(List<Store> stores) {
        return stores.stream().map(store -> store.applied().index()).toList();
    }

    /** A shard stops at its first entry that is beyond the target, or that depends on such an entry. */
    private void applyOrStop(ShippedEntry entry, List<Store> stores, Set<Integer> stopped) {
        if (stopped.contains(entry.shard())
                || !target.includes(entry)
                || stopped.stream()
                        .anyMatch(shard -> entry.dependencies().getOrDefault(shard, -1L)
                                > stores.get(shard).applied().index())) {
            stopped.add(entry.shard());
        } else {
            entry.entry().applyTo(stores.get(entry.shard()));
        }
    }

    private void copyStart(int shard, Disk disk) throws IOException {
        var base = path.replays().stream()
                .flatMap(replay -> Stream.ofNullable(replay.bases().get(shard))
                        .map(found -> found.directoryIn(replay.lastSegment().directory())))
                .reduce((earlier, later) -> later);
        if (base.isEmpty()) {
            BackedUpShard.of(path.backup().orElseThrow(), cluster, shard).copyTo(disk);
            return;
        }
        try (var stored = StoredBackup.open(LocalDisk.forReading(base.get()))) {
            Restore.importInto(disk, stored.manifest(), stored::read);
        }
    }
}
