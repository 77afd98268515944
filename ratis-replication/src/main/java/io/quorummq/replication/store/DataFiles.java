/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Manages the files on disk that hold the data, one per file id, and keeps a limited number of them open. Every disk
 * error is turned into a {@link StoreFailureException}.
 */
final class DataFiles implements AutoCloseable {
    static final String DIRECTORY = "data";

    private static final Pattern FILE_NAME = Pattern.compile("[1-9][0-9]{0,17}");

    private final Disk disk;
    private final String directory;
    private final int openMax;
    private boolean closed;
    /** The failure of a write that did not reach the disk, which the operating system will not report again. */
    private volatile @Nullable StoreFailureException lost;

    private final Map<FileId, Handle> handles = new LinkedHashMap<>(64, 0.75f, true);

    DataFiles(Disk disk, String directory, int openMax) {
        this.disk = disk;
        this.directory = directory;
        this.openMax = openMax;
    }

    /** Lists the files of a store. An editor or the file system may have put others beside them. */
    static List<FileId> idsIn(Disk disk) throws IOException {
        return disk.list(DIRECTORY).stream()
                .filter(FILE_NAME.asMatchPredicate())
                .map(name -> new FileId(Long.parseLong(name)))
                .toList();
    }

    String path(FileId file) {
        return directory + "/" + file;
    }

    /** Creates an empty file, truncating any existing one. */
    void create(FileId file) {
        use(file, open -> {
            if (open.size() > 0) {
                open.truncate(0);
            }
        });
    }

    /**
     * Writes the bytes and advances the buffer's position. A missing file is created, because a replay from an old
     * manifest can encounter files that have been unlinked since.
     */
    void write(FileId file, long offset, ByteBuffer bytes) {
        use(file, open -> open.write(bytes, offset));
    }

    /**
     * Replaces everything from an offset with zeros, up to the new length. The zeros are a hole in the file, because
     * writing them would delay the entries that follow.
     */
    void zero(FileId file, long from, long length) {
        use(file, open -> {
            open.truncate(from);
            if (length > from) {
                open.write(ByteBuffer.allocate(1), length - 1);
            }
        });
    }

    void truncate(FileId file, long length) {
        use(file, open -> open.truncate(length));
    }

    /**
     * Reads until the buffer is full or the file ends. A missing file is treated as empty. Disk errors are thrown
     * unwrapped, because a read error counts as damage and is not fatal for the replica.
     */
    int read(FileId file, long offset, ByteBuffer into) throws IOException {
        var handle = acquireExisting(file);
        if (handle == null) {
            return 0;
        }
        try {
            return handle.file.read(into, offset);
        } finally {
            release(handle);
        }
    }

    long size(FileId file) throws IOException {
        var handle = acquireExisting(file);
        if (handle == null) {
            return 0;
        }
        try {
            return handle.file.size();
        } finally {
            release(handle);
        }
    }

    void fsync(FileId file) {
        var failure = lost;
        if (failure != null) {
            throw failure;
        }
        try {
            var handle = acquire(file, true);
            try {
                fsync(handle);
            } finally {
                release(handle);
            }
        } catch (IOException e) {
            throw new StoreFailureException("fsync of " + path(file), e);
        }
    }

    /** Syncs a file ahead of its checkpoint, which reports a failure. */
    void flush(FileId file) {
        try {
            var handle = acquireIfOpen(file);
            if (handle != null) {
                try {
                    flush(handle);
                } finally {
                    release(handle);
                }
            }
        } catch (IOException e) {
            lost = new StoreFailureException("closing " + path(file), e);
        }
    }

    /** Fsyncs a file. Data that is written during the fsync counts as not synced. */
    private static void fsync(Handle handle) throws IOException {
        handle.written = false;
        handle.file.fsync();
    }

    void unlink(FileId file) {
        try {
            forget(file);
            disk.unlink(path(file));
        } catch (IOException e) {
            throw new StoreFailureException("unlink of " + path(file), e);
        }
    }

    /** Closes all files. A file that is in use is closed by its last user. */
    @Override
    public synchronized void close() {
        closed = true;
        try {
            for (var file : List.copyOf(handles.keySet())) {
                forget(file);
            }
        } catch (IOException e) {
            throw new StoreFailureException("closing the files of " + directory, e);
        }
    }

    private void use(FileId file, Action action) {
        try {
            var handle = acquire(file, true);
            try {
                action.on(handle.file);
            } finally {
                handle.written = true;
                release(handle);
            }
        } catch (IOException e) {
            throw new StoreFailureException("writing " + path(file), e);
        }
    }

    private synchronized @Nullable Handle acquireExisting(FileId file) throws IOException {
        try {
            return acquire(file, false);
        } catch (FileNotFoundException missing) {
            return null;
        }
    }

    /** A file that is no longer open was synced or deleted. */
    private synchronized @Nullable Handle acquireIfOpen(FileId file) throws IOException {
        return handles.containsKey(file) ? acquire(file, false) : null;
    }

    private synchronized Handle acquire(FileId file, boolean create) throws IOException {
        if (closed) {
            throw new IllegalStateException("the store is closed");
        }
        var handle = handles.get(file);
        if (handle == null) {
            if (handles.size() >= openMax) {
                closeIdle();
            }
            handle = new Handle(disk.open(path(file), create));
            handles.put(file, handle);
        }
        handle.users++;
        return handle;
    }

    private void closeIdle() throws IOException {
        closeIdle(handle -> !handle.written);
        closeIdle(handle -> true);
    }

    /**
     * Closes idle files, syncing each one first. The operating system forgets a write error once nobody has the file
     * open, and a later fsync would succeed.
     */
    private void closeIdle(Predicate<Handle> isMeant) throws IOException {
        for (var oldest : List.copyOf(handles.entrySet())) {
            if (handles.size() < openMax) {
                return;
            }
            var handle = oldest.getValue();
            if (handle.users == 0 && isMeant.test(handle)) {
                handle.users++;
                try {
                    flush(handle);
                } finally {
                    handle.users--;
                }
                closeIfIdle(oldest.getKey(), handle);
            }
        }
    }

    private void closeIfIdle(FileId file, Handle handle) throws IOException {
        if (handle.users == 0 && (handle.forgotten || (!handle.written && handles.remove(file, handle)))) {
            handle.file.close();
        }
    }

    /** Syncs a file for a caller that does not depend on it. A failure is reported by the next {@link #fsync}. */
    private void flush(Handle handle) {
        if (!handle.written) {
            return;
        }
        try {
            fsync(handle);
        } catch (IOException e) {
            lost = new StoreFailureException("fsync of a file of " + directory, e);
        }
    }

    private synchronized void release(Handle handle) throws IOException {
        handle.users--;
        if (handle.forgotten && handle.users == 0) {
            handle.file.close();
        }
    }

    private synchronized void forget(FileId file) throws IOException {
        var handle = handles.remove(file);
        if (handle != null) {
            handle.forgotten = true;
            if (handle.users == 0) {
                handle.file.close();
            }
        }
    }

    private interface Action {
        void on(DiskFile file) throws IOException;
    }

    private static final class Handle {
        private final DiskFile file;
        private int users;
        private boolean forgotten;
        /** Whether the file was written since its last fsync. */
        private volatile boolean written;

        Handle(DiskFile file) {
            this.file = file;
        }
    }
}
