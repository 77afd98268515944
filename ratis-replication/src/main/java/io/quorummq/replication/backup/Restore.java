/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.Generation;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.SnapshotImport;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores a backup as the files of a node in a new cluster. All founding nodes are restored from the same backup, so
 * that they start with the same state. A node without the backup would have to be admitted later.
 */
public final class Restore {
    private static final Logger LOG = LoggerFactory.getLogger(Restore.class);

    private Restore() {}

    /** Returns the text of a small file of shard 0 in a backup, if there is one with that name. */
    public static Optional<String> textIn(Path backup, FileName name) throws IOException {
        var source = new BackupFiles(backup);
        var text = new ArrayList<String>();
        source.readShard(source.readComplete(), 0, stored -> stored.text(name).ifPresent(text::add));
        return text.stream().findAny();
    }

    /**
     * Copies all shards of the backup, verifying all of it in the process. They start paused, in a later generation that is
     * at least the given one.
     *
     * @param filesOfShard returns the directory in which the new node will open the store of a shard; it must be absent
     *     or empty
     * @throws IOException if the backup is incomplete, damaged or from a newer version, or a directory already
     *     contains files; no partial copy is left behind
     */
    public static BackupMetadata into(IntFunction<Path> filesOfShard, Path backup, Generation lowest)
            throws IOException {
        var source = new BackupFiles(backup);
        var metadata = source.readComplete();
        var count = metadata.shards().size();
        var generation = lowest.isAfter(metadata.generation())
                ? lowest
                : metadata.generation().next();
        var copied = 0;
        var isWhole = false;
        try {
            for (var shard = 0; shard < count; shard++) {
                var files = filesOfShard.apply(shard);
                source.readShard(metadata, shard, stored -> copy(files, stored.manifest(), stored::read));
                copied++;
                PausedStart.beginGeneration(new LocalDisk(files), generation);
            }
            isWhole = true;
        } finally {
            if (!isWhole) {
                IntStream.range(0, copied).mapToObj(filesOfShard).forEach(files -> Backup.delete(files, false));
            }
        }
        for (var shard = 0; shard < count; shard++) {
            LOG.info(
                    "Restored the backup of cluster {}, taken at {}, to {}",
                    metadata.cluster(),
                    metadata.taken(),
                    filesOfShard.apply(shard));
        }
        return metadata;
    }

    /** Creates the files of a node that has none. If the copy fails, the partial output is removed. */
    static void copy(Path files, ByteBuffer manifest, BlockSource source) throws IOException {
        Backup.requireEmpty(files);
        var existed = Files.exists(files);
        var whole = false;
        try {
            importInto(new LocalDisk(files), manifest, source);
            whole = true;
        } finally {
            if (!whole && Files.exists(files)) {
                Backup.delete(files, existed);
            }
        }
    }

    /** Creates a durable store with the given manifest on an empty disk. */
    public static void importInto(Disk disk, ByteBuffer manifest, BlockSource source) throws IOException {
        var copy = SnapshotImport.begin(disk, manifest, SnapshotImport.LocalFiles.AT_REST);
        for (var block : copy.missing()) {
            copy.accept(block, source.read(block));
        }
        copy.complete(-1);
        // Opening the store moves the copy into place.
        Store.open(disk, StoreSettings.DEFAULT).close();
    }

    /** Supplies the blocks to copy. */
    public interface BlockSource {
        ByteBuffer read(SnapshotImport.Block block) throws IOException;
    }
}
