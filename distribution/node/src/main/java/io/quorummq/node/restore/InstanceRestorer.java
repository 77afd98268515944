/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.restore;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.InstanceDirectoryLock;
import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.LayoutFormat;
import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.shard.ReplicaMarker;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.file.FileTrees;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.archive.BackupCatalog;
import io.quorummq.replication.archive.PointInTimeRestore;
import io.quorummq.replication.backup.BackupMetadata;
import io.quorummq.replication.backup.InitialStateImport;
import io.quorummq.replication.backup.Restore;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.identity.IdentityFiles;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.StoredBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Populates a node that has never been started with the files of a backup or of another broker. */
public final class InstanceRestorer {
    private final InstanceDirectory home;
    private final IdentityFiles identity;
    private final UUID cluster;

    private InstanceRestorer(InstanceDirectory home) {
        this.home = home;
        this.identity = new IdentityFiles(home.data());
        this.cluster = ClusterConfiguration.read(home.cluster()).clusterId();
    }

    /** Creates a restorer for the node in the given instance directory. */
    public static InstanceRestorer of(InstanceDirectory home) {
        return new InstanceRestorer(home);
    }

    /**
     * Copies and verifies an entire backup. The cluster starts paused.
     *
     * @throws ConfigurationException if the node is running or has been started before, or the backup is incomplete
     *     or corrupt; no partial copy is left behind
     */
    public BackupMetadata restoreBackup(Path backup) {
        return restore(backup, () -> {
            var metadata = Restore.into(this::filesOf, backup, nextGeneration(backup));
            markRestored(metadata);
            return metadata;
        });
    }

    /** A substitute for a shard can be older than the shard's last recovery. It would be abandoned at the first start. */
    private static Generation nextGeneration(Path backup) throws IOException {
        var layout = Restore.textIn(backup, ClusterFiles.LAYOUT)
                .map(LayoutFormat::parse)
                .orElse(Layout.SINGLE_SHARD);
        var recovered = layout.dataShards().stream().map(Layout.DataShard::generation);
        return recovered
                .reduce(BackupMetadata.read(backup).generation(), BinaryOperator.maxBy(Comparator.naturalOrder()))
                .next();
    }

    /**
     * Works like {@link #restoreBackup}, but restores the state at a time.
     *
     * @param directory the directory of the scheduled backups and the log archive
     * @param time null for the latest time that the archive reaches
     * @param indexes those that the restore of another node has reported for the time, or empty
     * @param warnings is told of the files that cannot be used, and of the data that is left out
     */
    public PointInTimeRestore.Result restoreTime(
            Path directory, @Nullable Instant time, List<Long> indexes, Consumer<String> warnings) {
        return restore(directory, () -> {
            var points = new BackupCatalog(directory).ofOnlyCluster();
            var planned = time == null ? points.latest() : points.at(time, indexes);
            planned.warnings().forEach(warnings);
            try {
                var result = planned.into(this::filesOf);
                markRestored(result.state());
                return result;
            } catch (IOException | RuntimeException e) {
                deleteFiles();
                throw e;
            }
        });
    }

    private <T> T restore(Path source, Copier<T> copier) {
        var lock = InstanceDirectoryLock.of(home);
        try {
            deleteFiles();
            return copier.copy();
        } catch (IOException e) {
            throw new ConfigurationException("cannot restore " + source + ": " + FileFailure.text(e), e);
        } finally {
            lock.close();
        }
    }

    /** Marks the node last, because without that mark it refuses to start with the restored files. */
    private void markRestored(BackupMetadata metadata) throws IOException {
        try {
            new RestoredUsers(home).mark();
            var generation = Generation.ofIndex(
                    StoredBackup.summaryOf(new LocalDisk(filesOf(0))).position().index());
            for (var shard = 1; shard < metadata.shards().size(); shard++) {
                ReplicaMarker.markRestored(home.data(), shard, generation);
            }
            // An earlier version restores the same backup to another state, and its nodes must not join this one.
            identity.markRestored(metadata.hash() + "-" + generation + "-paused");
        } catch (ConfigurationException e) {
            deleteFiles();
            throw e;
        }
    }

    /**
     * Copies the files of another broker into shard 0.
     *
     * @throws ConfigurationException if the node is running or has been started before
     * @throws IOException if the source files changed during the copy or the disk is full; no partial copy is left
     *     behind
     */
    public void importFiles(InitialStateImport adoption) throws IOException {
        var lock = InstanceDirectoryLock.of(home);
        try {
            deleteFiles();
            adoption.copyInto(filesOf(0));
            identity.markRestored(adoption.hash());
        } finally {
            lock.close();
        }
    }

    /**
     * Verifies that the node has never participated in a cluster, because only then can its files be replaced.
     *
     * @throws ConfigurationException if the node has been started before
     */
    public void requireNew() {
        if (identity.identity().isPresent()
                || identity.token().isEmpty()
                || Files.exists(shard(0).raftDirectory(home.data()))) {
            throw new ConfigurationException(home.data()
                    + " does not belong to a new instance: messages can be restored or imported only into an"
                    + " instance that was created by 'quorummq create' and has never been started");
        }
    }

    /**
     * Deletes the node's files. A node that has never been started contains only the complete or partial result of an
     * earlier attempt.
     */
    private void deleteFiles() throws IOException {
        requireNew();
        identity.clearRestored();
        new RestoredUsers(home).clear();
        for (var shard = 1; shard < ReplicationSettings.SHARDS_MAX; shard++) {
            ReplicaMarker.clear(home.data(), shard);
            FileTrees.delete(shard(shard).directory(home.data()));
        }
        FileTrees.delete(filesOf(0));
    }

    private Path filesOf(int shard) {
        return shard(shard).filesDirectory(home.data());
    }

    private ShardId shard(int number) {
        return ShardId.of(cluster, Integer.toString(number));
    }

    private interface Copier<T> {
        T copy() throws IOException;
    }
}
