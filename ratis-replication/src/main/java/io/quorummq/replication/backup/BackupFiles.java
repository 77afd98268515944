/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.core.file.SyncedFiles;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.FormatException;
import io.quorummq.replication.store.LocalDisk;
import io.quorummq.replication.store.StoreFailureException;
import io.quorummq.replication.store.StoredBackup;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Verifies and deletes the files of a backup. */
public record BackupFiles(Path directory) {
    /** Matches the relative path of every file and directory that a complete or an interrupted backup contains. */
    private static final Pattern OWN_PATH = Pattern.compile("backup\\.properties(\\.durable)?|shard-\\d+"
            + "|(shard-\\d+/)?files(/import)?(/data(/\\d+)?|/manifest(-\\d+-\\d+|\\.tmp)?|/complete(\\.tmp)?)?");

    private static final int DEPTH_MAX = 5;

    /**
     * Reads everything that a restore would read, and compares it with its checksums.
     *
     * @param isCanceled tells whether to give up, which counts as a failure
     * @throws IOException if the backup cannot be restored; the message gives the reason
     */
    public BackupMetadata verify(BooleanSupplier isCanceled) throws IOException {
        var metadata = readComplete();
        for (var shard = 0; shard < metadata.shards().size(); shard++) {
            readShard(metadata, shard, stored -> {
                for (var blocks = stored.blocks().iterator(); blocks.hasNext(); ) {
                    if (isCanceled.getAsBoolean()) {
                        throw new IOException("the verification of " + directory + " was canceled");
                    }
                    stored.read(blocks.next());
                }
            });
        }
        return metadata;
    }

    /** Returns the cluster time of the last write of each shard, or 0. */
    public List<Long> lastWrites() throws IOException {
        var metadata = readComplete();
        try {
            return IntStream.range(0, metadata.shards().size())
                    .mapToObj(shard -> new BackedUpShard(this, metadata, shard)
                            .time()
                            .orElse(Instant.EPOCH)
                            .toEpochMilli())
                    .toList();
        } catch (DamageException | FormatException | StoreFailureException e) {
            throw new IOException(directory + ": " + e.getMessage(), e);
        }
    }

    /** Returns the metadata, provided that no shard is missing. */
    BackupMetadata readComplete() throws IOException {
        var metadata = BackupMetadata.read(directory);
        var count = metadata.shards().size();
        for (var shard = 0; shard < count; shard++) {
            var files = BackupMetadata.directoryOf(directory, shard, count).resolve(Backup.FILES);
            if (!Files.isDirectory(files)) {
                throw new IOException("the backup in " + directory + " is incomplete: " + files + " is missing");
            }
        }
        return metadata;
    }

    /** Opens the files of a shard for the reader, provided that they are those which the metadata lists. */
    void readShard(BackupMetadata metadata, int shard, ShardReader reader) throws IOException {
        var part =
                BackupMetadata.directoryOf(directory, shard, metadata.shards().size());
        var expected = metadata.shards().get(shard);
        try (var stored = StoredBackup.open(LocalDisk.forReading(part.resolve(Backup.FILES)))) {
            if (!stored.hash().equals(expected)) {
                throw new IOException("the backup in " + part + " is damaged: its files have state hash "
                        + stored.hash() + ", but the expected state hash is " + expected);
            }
            reader.read(stored);
        } catch (DamageException | FormatException | StoreFailureException e) {
            throw new IOException("the backup in " + part + " cannot be restored: " + e.getMessage(), e);
        }
    }

    /**
     * Deletes the backup. Files that a backup never contains are left in place, together with their directories, and
     * symbolic links are neither followed nor deleted.
     *
     * @return whether the directory is gone
     */
    public boolean delete() throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        // The metadata goes first, so that an interrupted deletion leaves nothing that looks complete.
        if (Files.deleteIfExists(directory.resolve(BackupMetadata.FILE))) {
            SyncedFiles.syncDirectory(directory);
        }
        try (var paths = Files.walk(directory, DEPTH_MAX)) {
            for (var path :
                    paths.filter(this::isOwn).sorted(Comparator.reverseOrder()).toList()) {
                deleteUnlessOccupied(path);
            }
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        return deleteUnlessOccupied(directory);
    }

    private boolean isOwn(Path path) {
        var name = directory.relativize(path).toString().replace(File.separatorChar, '/');
        return OWN_PATH.matcher(name).matches() && !Files.isSymbolicLink(path);
    }

    private static boolean deleteUnlessOccupied(Path path) throws IOException {
        try {
            Files.deleteIfExists(path);
            return true;
        } catch (DirectoryNotEmptyException e) {
            return false;
        }
    }

    /** Reads the files of one shard. */
    interface ShardReader {
        void read(StoredBackup stored) throws IOException;
    }
}
