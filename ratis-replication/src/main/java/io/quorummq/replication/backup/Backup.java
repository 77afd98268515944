/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.core.file.OwnerOnlyFiles;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.consensus.CommittedLog;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.state.StoreState;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.SnapshotImport;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreFailureException;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes an online backup of this replica's files, consistent as of one Raft log entry.
 *
 * <p>The last checkpoint is copied in the same way as in a snapshot transfer, from files that keep changing. The log is
 * then replayed over the copy until it has covered all of those changes, and a checkpoint of the copy completes the
 * backup.
 */
public final class Backup {
    /** The subdirectory of a backup that holds the files. */
    static final String FILES = "files";

    private static final Logger LOG = LoggerFactory.getLogger(Backup.class);

    private final Supplier<CommittedLog> log;
    private final StoreState state;
    private final UUID cluster;
    private final String shard;
    private final InstantSource wall;

    /**
     * Creates a backup writer.
     *
     * @param log supplies the log of the currently open Raft group; see {@link RaftMember#committedLog}
     */
    public Backup(Supplier<CommittedLog> log, StoreState state, UUID cluster, String shard, InstantSource wall) {
        this.log = log;
        this.state = state;
        this.cluster = cluster;
        this.shard = shard;
        this.wall = wall;
    }

    /**
     * Writes a backup that contains everything acknowledged before a verification entry. This takes as long as copying
     * all files. If the backup fails, the partial output is removed.
     *
     * @param barrier the log position of a {@link RaftMember#verify} that was started for this backup
     * @param limit how long this replica may take to apply the barrier
     * @param directory the target directory; must be absent or empty
     * @throws IOException if no backup was created; the message gives the reason
     */
    public BackupMetadata write(LogPosition barrier, Duration limit, Path directory)
            throws IOException, InterruptedException {
        requireEmpty(directory);
        awaitApplied(barrier, limit);
        var existed = Files.exists(directory);
        OwnerOnlyFiles.createDirectory(directory);
        var whole = false;
        try {
            var metadata =
                    new BackupMetadata(cluster, shard, copy(directory.resolve(FILES), barrier.index()), wall.instant());
            metadata.write(directory);
            var parent = directory.toAbsolutePath().getParent();
            if (parent != null) {
                SyncedFiles.syncDirectory(parent);
            }
            whole = true;
            LOG.info(
                    "Shard {}: backup of {} written to {}",
                    shard,
                    metadata.state().position(),
                    directory);
            return metadata;
        } catch (DamageException | StoreFailureException | IllegalStateException e) {
            throw new IOException("the backup failed: " + e.getMessage(), e);
        } finally {
            if (!whole) {
                delete(directory, existed);
            }
        }
    }

    static void requireEmpty(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (var entries = Files.newDirectoryStream(directory)) {
                if (entries.iterator().hasNext()) {
                    throw new IOException(
                            directory + " is not empty; the destination must be a new or empty directory");
                }
            }
        }
    }

    private void awaitApplied(LogPosition barrier, Duration limit) throws IOException, InterruptedException {
        try {
            state.verification(barrier.index()).get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(
                    "this replica cannot be backed up now: "
                            + FutureFailure.cause(e).getMessage(),
                    e);
        } catch (TimeoutException e) {
            throw new IOException(
                    "this replica is behind: it has not applied entry " + barrier.index() + " within "
                            + limit.toSeconds() + " s",
                    e);
        }
    }

    private TableHash copy(Path files, long indexMin) throws IOException {
        var source = state.store();
        var entries = log.get();
        var disk = new LocalDisk(files);
        var hold = entries.hold();
        try {
            var redoUntil = indexMin;
            // Without a checkpoint, the log still contains the whole history.
            if (source.checkpointed().index() >= 0) {
                redoUntil = Math.max(indexMin, copyCheckpoint(source, disk));
            }
            try (var copy = Store.open(disk, StoreSettings.DEFAULT)) {
                copy.recover(redoUntil);
                entries.redo(copy, redoUntil);
                if (!copy.applied().equals(copy.checkpointed())) {
                    copy.checkpoint().finish();
                }
                return copy.tableHash().get();
            }
        } finally {
            hold.close();
        }
    }

    private static long copyCheckpoint(Store source, LocalDisk disk) {
        try (var export = source.export()) {
            var copy = SnapshotImport.begin(disk, export.manifest(), SnapshotImport.LocalFiles.AT_REST);
            for (var block : copy.missing()) {
                copy.accept(block, export.read(block));
            }
            var redoUntil = export.redoUntil();
            copy.complete(redoUntil);
            return redoUntil;
        }
    }

    static void delete(Path directory, boolean keepItself) {
        try (var paths = Files.walk(directory)) {
            for (var path : paths.sorted(Comparator.reverseOrder()).toList()) {
                if (!keepItself || !path.equals(directory)) {
                    Files.deleteIfExists(path);
                }
            }
        } catch (IOException e) {
            LOG.warn(
                    "Failed to remove the partial copy in {} after an unsuccessful backup or restore; delete it manually",
                    directory,
                    e);
        }
    }
}
