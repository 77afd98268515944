/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.DiskFile;
import io.quorummq.replication.store.LocalDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory into which a backup copies one shard. It closes the files that a failed copy leaves open, because they
 * would occupy their disk space even after they have been deleted.
 */
final class BackupDisk implements Disk, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupDisk.class);

    private final Path root;
    private final Disk disk;
    private final WriteGuard guard;
    private final Set<DiskFile> openFiles = ConcurrentHashMap.newKeySet();

    BackupDisk(Path root, WriteGuard guard) throws IOException {
        this.root = root;
        this.guard = guard;
        disk = new LocalDisk(root);
    }

    @Override
    public DiskFile open(String path, boolean create) throws IOException {
        var file = disk.open(path, create);
        openFiles.add(file);
        return new GuardedFile(file);
    }

    @Override
    public boolean exists(String path) throws IOException {
        return disk.exists(path);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void unlink(String path) throws IOException {
        disk.unlink(path);
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return disk.list(directory);
    }

    @Override
    public void makeDirectory(String directory) throws IOException {
        disk.makeDirectory(directory);
    }

    @Override
    public void removeDirectory(String directory) throws IOException {
        disk.removeDirectory(directory);
    }

    @Override
    public void fsyncDirectory(String directory) throws IOException {
        disk.fsyncDirectory(directory);
    }

    @Override
    public void close() {
        for (var file : openFiles) {
            try {
                file.close();
            } catch (IOException e) {
                LOG.warn("Failed to close a file of the unfinished backup in {}", root, e);
            }
        }
        openFiles.clear();
    }

    private final class GuardedFile implements DiskFile {
        private final DiskFile file;

        GuardedFile(DiskFile file) {
            this.file = file;
        }

        @Override
        public void write(ByteBuffer bytes, long offset) throws IOException {
            guard.beforeWrite(bytes.remaining());
            file.write(bytes, offset);
        }

        @Override
        public int read(ByteBuffer into, long offset) throws IOException {
            return file.read(into, offset);
        }

        @Override
        public void truncate(long length) throws IOException {
            file.truncate(length);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void fsync() throws IOException {
            file.fsync();
        }

        @Override
        public void close() throws IOException {
            openFiles.remove(file);
            file.close();
        }
    }
}
