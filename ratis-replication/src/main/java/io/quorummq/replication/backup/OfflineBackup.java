/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.core.file.OwnerOnlyFiles;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.FormatException;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.StoreFailureException;
import io.quorummq.replication.store.StoredBackup;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Assembles an ordinary backup from the files of stopped nodes and of older backups. Shards are added in the order of
 * their numbers, and those already added can be read, because shard 0 says which others exist. Closing removes a
 * backup that is not finished.
 */
public final class OfflineBackup implements AutoCloseable {
    /** The layout with a directory per shard, which is used until their number is known. */
    private static final int SEVERAL = 2;

    private final Path directory;
    private final WriteGuard guard;
    private final boolean existed;
    private final List<TableHash> shards = new ArrayList<>();
    private boolean isFinished;

    /** Begins a backup in a directory that must be absent or empty. */
    public OfflineBackup(Path directory) throws IOException {
        this(directory, WriteGuard.NONE);
    }

    /** Begins a backup whose writes a guard can stop. */
    public OfflineBackup(Path directory, WriteGuard guard) throws IOException {
        this.guard = guard;
        Backup.requireEmpty(directory);
        this.directory = directory;
        existed = Files.exists(directory);
        OwnerOnlyFiles.createDirectory(directory);
    }

    /** Copies the next shard. */
    public void add(ShardOrigin origin) throws IOException {
        var part = partOf(shards.size());
        OwnerOnlyFiles.createDirectory(part);
        try (var disk = new BackupDisk(part.resolve(Backup.FILES), guard)) {
            shards.add(origin.copyTo(disk));
        } catch (DamageException | FormatException | StoreFailureException e) {
            throw new IOException("failed to copy shard " + shards.size() + ": " + e.getMessage(), e);
        }
        SyncedFiles.syncDirectory(part);
    }

    /** Returns the text of a small replicated file of a shard that has been added. */
    public Optional<String> text(int shard, FileName name) {
        try (var stored = StoredBackup.open(LocalDisk.forReading(partOf(shard).resolve(Backup.FILES)))) {
            return stored.text(name);
        }
    }

    private Path partOf(int shard) {
        return BackupMetadata.directoryOf(directory, shard, SEVERAL);
    }

    /** Completes the backup and verifies it, which also finds the damaged blocks of its origins. */
    public BackupMetadata finish(UUID cluster, Instant taken) throws IOException {
        if (shards.size() == 1) {
            Files.move(partOf(0).resolve(Backup.FILES), directory.resolve(Backup.FILES));
            Files.delete(partOf(0));
        }
        new BackupMetadata(cluster, shards, taken).write(directory);
        var metadata = new BackupFiles(directory).verify(() -> false);
        SyncedFiles.syncDirectory(directory.resolve(".."));
        isFinished = true;
        return metadata;
    }

    @Override
    public void close() {
        if (!isFinished) {
            Backup.delete(directory, existed);
        }
    }
}
