/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.FileOperation;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The leader's view of one replicated file, of which it is the only writer. The length includes writes that are still
 * in flight, and reads wait until those writes are committed.
 */
public final class LeaderFile {
    /**
     * A callback for operations whose outcome nobody waits for. A failure still fences the log, which every writer
     * notices.
     */
    public static final LogCallback UNHEARD = new LogCallback() {
        @Override
        public void committed() {}

        @Override
        public void failed(FencedException reason) {}
    };

    /** The maximum wait for a read. It is longer than the log may go without a commit before it fences itself. */
    static final long READ_WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    private static final long OFFER_WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final LeaderFiles files;
    private final FileId id;
    private final long inheritedBytes;
    private final AtomicLong appended = new AtomicLong();
    private volatile FileName name;
    private volatile long length;
    private volatile boolean deleted;
    /** The sequence number of the log entry that contains the latest change, or 0 if there was none in this term. */
    private volatile long lastEntry;

    LeaderFile(LeaderFiles files, FileId id, FileName name, long length) {
        this.files = files;
        this.id = id;
        this.name = name;
        this.length = length;
        inheritedBytes = length == 0 ? 0 : files.zeroFrom(id);
    }

    FileId id() {
        return id;
    }

    /** Returns the file's current name. */
    public FileName name() {
        return name;
    }

    /** Returns the length that the file will have once all in-flight operations are committed. */
    public long length() {
        return length;
    }

    /** Returns the length without trailing zeros that are known never to have been written. */
    public long usedLength() {
        return changes() == 0 ? inheritedBytes : length;
    }

    /** Returns the number of changes so far. The file's contents are unchanged as long as this number is. */
    long changes() {
        return appended.get();
    }

    /** Returns whether the file was deleted, or replaced by another file with the same name. */
    public boolean isDeleted() {
        return deleted;
    }

    /**
     * Writes bytes, which are copied before this method returns. The callback is invoked when all of them are
     * committed.
     */
    public synchronized void write(long offset, ByteBuffer bytes, LogCallback callback) throws IOException {
        requireLive();
        writeFrom(0, offset, bytes, callback);
    }

    /**
     * Writes bytes that belong to a single sender, waiting only briefly for capacity in the log.
     *
     * @throws BacklogFullException if there is no capacity; the file is unchanged, and the writer may continue
     *     without these bytes
     */
    public synchronized void offer(long offset, ByteBuffer bytes, LogCallback callback) throws IOException {
        requireLive();
        var first = part(0, bytes);
        lastEntry = files.offer(
                new FileOperation.Write(id, offset, first),
                first.remaining() == bytes.remaining() ? callback : UNHEARD,
                OFFER_WAIT_NANOS_MAX);
        wrote(offset + first.remaining());
        if (first.remaining() < bytes.remaining()) {
            writeFrom(first.remaining(), offset, bytes, callback);
        }
    }

    /**
     * Splits the bytes over several operations if they do not fit in one. The commit of the last operation implies the
     * commit of the others.
     */
    private void writeFrom(int start, long offset, ByteBuffer bytes, LogCallback callback) throws FencedException {
        var at = start;
        do {
            var part = part(at, bytes);
            var end = at + part.remaining();
            append(new FileOperation.Write(id, offset + at, part), end == bytes.remaining() ? callback : UNHEARD);
            length = Math.max(length, offset + end);
            at = end;
        } while (at < bytes.remaining());
    }

    private ByteBuffer part(int start, ByteBuffer bytes) {
        return bytes.slice(bytes.position() + start, Math.min(bytes.remaining() - start, files.operationBytesMax()));
    }

    /** Replaces the contents with the given number of zeros. */
    public synchronized void fill(long newLength) throws IOException {
        requireLive();
        append(new FileOperation.Fill(id, newLength), UNHEARD);
        length = newLength;
    }

    /** Truncates the file to the given length, or extends it with zeros. */
    public synchronized void truncate(long newLength) throws IOException {
        requireLive();
        append(new FileOperation.Truncate(id, newLength), UNHEARD);
        length = newLength;
    }

    /** Renames the file. An existing file with the new name is deleted. */
    public void rename(FileName newName) throws IOException {
        files.rename(this, newName, UNHEARD);
    }

    /** Deletes the file. Does nothing if it is already deleted. */
    public void delete() throws IOException {
        files.delete(this);
    }

    /**
     * Fills the buffer with the bytes at an offset, after waiting until all earlier writes to the file are committed.
     * The wait does not depend on the thread that invokes log callbacks, so a callback may read too.
     *
     * @throws FencedException if this node is no longer the leader
     */
    public void read(long offset, ByteBuffer into) throws IOException {
        requireLive();
        if (!files.awaitCommitted(lastEntry, READ_WAIT_NANOS_MAX)) {
            throw new IOException("the writes to " + name + " were not committed within "
                    + TimeUnit.NANOSECONDS.toSeconds(READ_WAIT_NANOS_MAX) + " s");
        }
        if (into.hasRemaining()) {
            if (offset + into.remaining() > length) {
                throw new EOFException("cannot read " + into.remaining() + " bytes at offset " + offset + " of " + name
                        + ", whose length is " + length);
            }
            files.readApplied(this, offset, into);
        }
    }

    private void append(FileOperation operation, LogCallback callback) throws FencedException {
        lastEntry = files.append(operation, callback);
        appended.incrementAndGet();
    }

    private void wrote(long end) {
        appended.incrementAndGet();
        length = Math.max(length, end);
    }

    void requireLive() throws NoSuchFileException {
        if (deleted) {
            throw new NoSuchFileException(name.value());
        }
    }

    void renamed(FileName newName) {
        name = newName;
    }

    void deleted() {
        deleted = true;
    }
}
