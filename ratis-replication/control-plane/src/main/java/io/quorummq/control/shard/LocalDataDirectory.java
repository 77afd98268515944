/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.core.file.DurableFile;
import io.quorummq.core.file.FileTrees;
import io.quorummq.core.file.SyncedFiles;
import io.quorummq.replication.backup.ShardOrigin;
import io.quorummq.replication.backup.StoppedReplica;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.LocalDisk;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;

/** The data directory in the local file system. */
public record LocalDataDirectory(Path path) implements DataDirectory {
    @Override
    public DurableFile file(String name) {
        return new DurableFile(path.resolve(name));
    }

    @Override
    public List<String> list() throws IOException {
        try (var entries = Files.list(path)) {
            return entries.map(entry -> String.valueOf(entry.getFileName())).toList();
        }
    }

    @Override
    public boolean exists(Path directory) {
        return Files.exists(directory);
    }

    @Override
    public Disk disk(Path directory) throws IOException {
        return new LocalDisk(directory);
    }

    @Override
    public Optional<ShardOrigin> replicaIn(Path directory, ShardId shard) throws IOException {
        return StoppedReplica.in(directory, shard).map(ShardOrigin.class::cast);
    }

    @Override
    public void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void sync(Path directory) throws IOException {
        SyncedFiles.syncDirectory(directory);
    }

    @Override
    public void delete(Path directory) throws IOException {
        FileTrees.delete(directory);
    }

    @Override
    public long bytes(Path directory) throws IOException {
        try (var paths = Files.walk(directory)) {
            return paths.map(Path::toFile)
                    .filter(File::isFile)
                    .mapToLong(File::length)
                    .sum();
        }
    }

    @Override
    public long usableBytes() {
        return path.toFile().getUsableSpace();
    }

    @Override
    public long totalBytes() {
        return path.toFile().getTotalSpace();
    }
}
