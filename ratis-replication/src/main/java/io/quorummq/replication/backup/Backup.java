/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.core.file.OwnerOnlyFiles;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Poller;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.StoreFailureException;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes an online backup of all shards, from this node's replicas or from other nodes. Each shard is consistent as of
 * one entry of its Raft log.
 *
 * <p>The files of all shards are copied first, which can take hours. Only then are the last entries chosen, all within
 * a moment and that of shard 0 last. So the layout in shard 0 matches the tenants that the other shards hold.
 */
public final class Backup {
    /** The subdirectory that holds the files of a shard. */
    static final String FILES = "files";

    private static final Logger LOG = LoggerFactory.getLogger(Backup.class);
    private static final int CUT_ATTEMPTS_MAX = 20;

    private final BackupSource source;
    private final UUID cluster;
    private final Duration applyTimeMax;
    private final InstantSource wall;

    /**
     * Creates a backup writer.
     *
     * @param applyTimeMax how long a replica may take to apply a barrier, and how long a shard on other nodes may be
     *     unavailable
     */
    public Backup(BackupSource source, UUID cluster, Duration applyTimeMax, InstantSource wall) {
        this.source = source;
        this.cluster = cluster;
        this.applyTimeMax = applyTimeMax;
        this.wall = wall;
    }

    /**
     * Writes a backup that contains everything acknowledged before this call. This takes as long as copying all files.
     * If the backup fails, the partial output is removed.
     *
     * @param directory the target directory; must be absent or empty
     * @throws IOException if no backup was created; the message gives the reason
     */
    public BackupMetadata write(Path directory) throws IOException, InterruptedException {
        return write(directory, WriteGuard.NONE);
    }

    /** Writes a backup like {@link #write(Path)}, unless the guard stops it. */
    public BackupMetadata write(Path directory, WriteGuard guard) throws IOException, InterruptedException {
        requireEmpty(directory);
        var barriers = new ArrayList<Long>();
        // The barrier of shard 0 comes first, because it makes the shard count current.
        for (var shard = 0; shard < source.shardCount(); shard++) {
            barriers.add(barrier(shard, source.remote(shard).isEmpty()));
        }
        var existed = Files.exists(directory);
        OwnerOnlyFiles.createDirectory(directory);
        var whole = false;
        try {
            var metadata = new BackupMetadata(cluster, copy(directory, barriers, guard), wall.instant());
            metadata.write(directory);
            var parent = directory.toAbsolutePath().getParent();
            if (parent != null) {
                SyncedFiles.syncDirectory(parent);
            }
            whole = true;
            for (var shard = 0; shard < barriers.size(); shard++) {
                LOG.info(
                        "Shard {}: backup of {} written to {}",
                        shard,
                        metadata.shards().get(shard).position(),
                        directory);
            }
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

    /**
     * Returns the index of a committed entry that follows all acknowledged writes.
     *
     * @param local whether the shard is copied from this node's replica, which must then have applied the entry
     */
    private long barrier(int shard, boolean local) throws IOException, InterruptedException {
        if (source.substitute(shard).isPresent()) {
            return -1;
        }
        var index = source.barrier(shard).index();
        if (!local) {
            return index;
        }
        var replica = source.shardCount() == 1 ? "this replica" : "this node's replica of shard " + shard;
        try {
            source.state(shard).verification(index).get(applyTimeMax.toMillis(), TimeUnit.MILLISECONDS);
            return index;
        } catch (ExecutionException | IllegalStateException e) {
            throw new IOException(
                    replica + " cannot be backed up now: "
                            + FutureFailure.cause(e).getMessage(),
                    e);
        } catch (TimeoutException e) {
            throw new IOException(
                    replica + " is behind: it has not applied entry " + index + " within " + applyTimeMax.toSeconds()
                            + " s",
                    e);
        }
    }

    private List<TableHash> copy(Path directory, List<Long> barriers, WriteGuard guard)
            throws IOException, InterruptedException {
        var count = barriers.size();
        var splits = source.endedSplits();
        var disks = new ArrayList<BackupDisk>();
        var copies = new ArrayList<ShardCopy>();
        var localShards = new TreeSet<Integer>();
        try {
            for (var shard = 0; shard < count; shard++) {
                var part = BackupMetadata.directoryOf(directory, shard, count);
                OwnerOnlyFiles.createDirectory(part);
                var files = new BackupDisk(part.resolve(FILES), guard);
                disks.add(files);
                var remote = source.remote(shard);
                var substitute = source.substitute(shard);
                if (substitute.isPresent()) {
                    copies.add(new SubstituteCopy(substitute.get(), files));
                } else if (remote.isPresent()) {
                    copies.add(new RemoteShardCopy(remote.get(), files, applyTimeMax, Poller.SYSTEM));
                } else {
                    localShards.add(shard);
                    copies.add(new ReplicaCopy(source.state(shard).store(), source.log(shard), files));
                }
                copies.get(shard).copyCheckpoint();
            }
            var lastEntries = count == 1 ? barriers : chooseLastEntries(count, localShards);
            if (source.endedSplits() != splits) {
                throw new IOException("a shard was split while the backup was being written; start the backup again");
            }
            if (source.shardCount() != count) {
                throw new IOException("a shard was added while the backup was being written; start the backup again");
            }
            var states = new ArrayList<TableHash>();
            for (var shard = 0; shard < count; shard++) {
                states.add(copies.get(shard).replayUpTo(lastEntries.get(shard)));
                SyncedFiles.syncDirectory(BackupMetadata.directoryOf(directory, shard, count));
            }
            return states;
        } catch (IOException | RuntimeException e) {
            requireStillLocal(localShards, e);
            throw e;
        } finally {
            copies.forEach(ShardCopy::close);
            disks.forEach(BackupDisk::close);
        }
    }

    /** Reports the loss of a local replica as such, instead of as one of the many failures that it can cause. */
    private void requireStillLocal(Set<Integer> localShards, Exception failure) throws IOException {
        for (var shard : localShards) {
            if (source.remote(shard).isPresent()) {
                throw new IOException(
                        "this node's replica of shard " + shard + " was closed or moved to another node while the"
                                + " backup was being written; start the backup again",
                        failure);
            }
        }
    }

    /**
     * Returns the index of a current entry of each shard. No tenant was placed or removed between these entries, and no
     * message left an outbox.
     */
    private List<Long> chooseLastEntries(int count, Set<Integer> localShards) throws IOException, InterruptedException {
        barrier(0, true);
        var wasPaused = false;
        for (var attempt = 0; attempt < CUT_ATTEMPTS_MAX; attempt++) {
            var revision = source.layoutRevision();
            var indexes = new ArrayList<Long>();
            var pause = source.pauseForwarding();
            try {
                for (var shard = 1; shard < count; shard++) {
                    indexes.add(barrier(shard, localShards.contains(shard)));
                }
                indexes.add(0, barrier(0, true));
            } finally {
                wasPaused = pause.release();
            }
            if (wasPaused && revision == source.layoutRevision()) {
                return indexes;
            }
        }
        if (!wasPaused) {
            throw new IOException("forwarding between the shards did not stay paused in the last of " + CUT_ATTEMPTS_MAX
                    + " attempts to complete the backup; start it again when all shards have stable leaders");
        }
        throw new IOException("tenants were created or deleted during each of " + CUT_ATTEMPTS_MAX
                + " attempts to complete the backup; start it again when fewer tenants change");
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
