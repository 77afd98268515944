/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.replication.peer.ClusterIds;
import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.StoredBackup;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

/** One shard of a backup. */
public record BackedUpShard(BackupFiles backup, BackupMetadata metadata, int shard) implements ShardOrigin {
    /** Finds a shard in a backup, which must be one of the given cluster. */
    public static BackedUpShard of(Path directory, UUID cluster, int shard) throws IOException {
        var backup = new BackupFiles(directory);
        var metadata = backup.readComplete();
        if (!metadata.cluster().equals(cluster)) {
            throw new IOException(
                    "the backup in " + directory + " is one of cluster " + ClusterIds.shortForm(metadata.cluster())
                            + ", but this is cluster " + ClusterIds.shortForm(cluster));
        }
        if (shard >= metadata.shards().size()) {
            throw new IOException("the backup in " + directory + " is older than shard " + shard);
        }
        return new BackedUpShard(backup, metadata, shard);
    }

    @Override
    public LogPosition position() {
        return metadata.shards().get(shard).position();
    }

    /** A backup that skipped the shard holds it empty, or as of an older backup. */
    @Override
    public Optional<Instant> time() {
        var files = BackupMetadata.directoryOf(
                backup.directory(), shard, metadata.shards().size());
        var millis = StoredBackup.summaryOf(LocalDisk.forReading(files.resolve(Backup.FILES)))
                .clockMillis();
        return millis > 0 ? Optional.of(Instant.ofEpochMilli(millis)) : Optional.empty();
    }

    /** Returns the text of a small replicated file of this shard, if it has one with that name. */
    public Optional<String> text(FileName name) throws IOException {
        var text = new AtomicReference<String>();
        backup.readShard(metadata, shard, stored -> stored.text(name).ifPresent(text::set));
        return Optional.ofNullable(text.get());
    }

    @Override
    public TableHash copyTo(Disk disk) throws IOException {
        backup.readShard(metadata, shard, stored -> Restore.importInto(disk, stored.manifest(), stored::read));
        return metadata.shards().get(shard);
    }

    /** The shard starts paused. */
    @Override
    public void beginGeneration(Disk disk, Generation generation) throws IOException {
        copyTo(disk);
        StoredBackup.verify(disk);
        PausedStart.beginGeneration(disk, generation);
    }
}
