/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.DiskFile;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One directory of a node in memory. It loses nothing in a crash, because the store has a simulation of its own for
 * power failures.
 */
public final class MemoryDisk implements Disk {
    private final SortedMap<String, Content> files = new TreeMap<>();
    private Guard guard = () -> {};

    /** Runs before each change, and may reject it. */
    interface Guard {
        void beforeChange() throws IOException;
    }

    MemoryDisk guardedBy(Guard next) {
        guard = next;
        return this;
    }

    /** Replaces the contents with a copy of another disk's. */
    MemoryDisk copyFrom(MemoryDisk other) {
        files.clear();
        other.files.forEach((path, content) -> files.put(path, new Content(content.bytes.clone())));
        return this;
    }

    long bytes() {
        return files.values().stream().mapToLong(Content::size).sum();
    }

    @Override
    public DiskFile open(String path, boolean create) throws IOException {
        if (create && !exists(path)) {
            guard.beforeChange();
            files.put(path, new Content(new byte[0]));
        }
        return Optional.ofNullable(files.get(path)).orElseThrow(() -> new FileNotFoundException(path));
    }

    @Override
    public boolean exists(String path) {
        return files.containsKey(path);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        guard.beforeChange();
        files.put(to, Optional.ofNullable(files.remove(from)).orElseThrow(() -> new FileNotFoundException(from)));
    }

    @Override
    public void unlink(String path) {
        files.remove(path);
    }

    @Override
    public List<String> list(String directory) {
        var prefix = directory.isEmpty() ? "" : directory + "/";
        return files.keySet().stream()
                .filter(path -> path.startsWith(prefix) && path.indexOf('/', prefix.length()) < 0)
                .map(path -> path.substring(prefix.length()))
                .toList();
    }

    @Override
    public void makeDirectory(String directory) {}

    @Override
    public void removeDirectory(String directory) {}

    @Override
    public void fsyncDirectory(String directory) {}

    private final class Content implements DiskFile {
        private byte[] bytes;

        Content(byte[] bytes) {
            this.bytes = bytes;
        }

        @Override
        public void write(ByteBuffer source, long offset) throws IOException {
            guard.beforeChange();
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length, (int) offset + source.remaining()));
            source.get(bytes, (int) offset, source.remaining());
        }

        @Override
        public int read(ByteBuffer into, long offset) {
            var count = (int) Math.max(0, Math.min(into.remaining(), bytes.length - offset));
            into.put(bytes, (int) Math.min(offset, bytes.length), count);
            return count;
        }

        @Override
        public void truncate(long length) {
            bytes = Arrays.copyOf(bytes, (int) Math.min(length, bytes.length));
        }

        @Override
        public long size() {
            return bytes.length;
        }

        @Override
        public void fsync() {}

        @Override
        public void close() {}
    }
}
