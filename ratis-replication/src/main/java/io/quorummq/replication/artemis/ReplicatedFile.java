/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import io.quorummq.core.artemis.storage.DeletedWhileReadException;
import io.quorummq.replication.artemis.ReplicatedFileFactory.WritePolicy;
import io.quorummq.replication.leadership.FencedException;
import io.quorummq.replication.leadership.LeaderFile;
import io.quorummq.replication.leadership.LogCallback;
import io.quorummq.replication.leadership.ReadAheadBuffer;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.NoSuchFileException;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.core.io.DummyCallback;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.apache.activemq.artemis.core.io.SequentialFile;
import org.apache.activemq.artemis.core.io.buffer.TimedBuffer;
import org.apache.activemq.artemis.core.journal.EncodingSupport;
import org.apache.activemq.artemis.core.journal.impl.SimpleWaitIOCallback;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An Artemis sequential file that is backed by one replicated file. Bytes are copied before a write returns, because
 * Artemis reuses its buffers.
 *
 * <p>A direct write without a callback does not wait even if {@code sync} is set. All files share one ordered Raft log,
 * so a record that a client waits for is committed only after everything that was written before it, to any file.
 */
final class ReplicatedFile implements SequentialFile {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedFile.class);
    /**
     * The size of a chunk. It fits in one log entry and is small enough for the garbage collector of every node to
     * treat it as a regular object.
     */
    private static final int PIECE_BYTES = 256 << 10;

    private static final int PIECES_IN_A_TURN = 4;

    private final ReplicatedFileFactory directory;
    private String name;
    private @Nullable LeaderFile file;
    private @Nullable ReadAheadBuffer readAhead;
    private long position;

    ReplicatedFile(ReplicatedFileFactory directory, String name) {
        this.directory = directory;
        this.name = name;
    }

    @Override
    public synchronized boolean isOpen() {
        return file != null;
    }

    @Override
    public synchronized boolean exists() {
        return directory.find(name).isPresent();
    }

    @Override
    public void open() throws IOException {
        open(1, false);
    }

    @Override
    public synchronized void open(int maxIO, boolean useExecutor) throws IOException {
        try {
            file = directory.findOrCreate(name);
            readAhead = null;
            position = 0;
        } catch (IOException e) {
            throw reportFailure(e);
        }
    }

    @Override
    public synchronized void close() {
        file = null;
        readAhead = null;
    }

    @Override
    public synchronized boolean fits(int size) {
        return file != null && position + size <= file.length();
    }

    @Override
    public int calculateBlockStart(int offset) {
        return offset;
    }

    @Override
    public synchronized String getFileName() {
        return name;
    }

    @Override
    public synchronized void fill(int size) throws IOException {
        try {
            requireOpen().fill(size);
            position = 0;
        } catch (IOException e) {
            throw reportFailure(e);
        }
    }

    /**
     * Deletes the file. If this node is no longer the leader, the deletion is left to the next leader, which finds the
     * file orphaned.
     */
    @Override
    public synchronized void delete() throws IOException {
        close();
        try {
            var found = directory.find(name);
            if (found.isPresent()) {
                found.get().delete();
            }
        } catch (FencedException e) {
            LOG.debug("Did not delete {} because this node is no longer the leader", name, e);
        }
    }

    @Override
    public void write(ActiveMQBuffer bytes, boolean sync, IOCallback callback) {
        var copy = ByteBuffer.allocate(bytes.readableBytes());
        bytes.getBytes(bytes.readerIndex(), copy);
        writeDirect(copy.flip(), sync, callback);
    }

    @Override
    public void write(ActiveMQBuffer bytes, boolean sync) throws Exception {
        var confirmation = new SimpleWaitIOCallback();
        write(bytes, sync, sync ? confirmation : DummyCallback.getInstance());
        if (sync) {
            confirmation.waitCompletion();
        }
    }

    @Override
    public void write(EncodingSupport bytes, boolean sync, IOCallback callback) {
        var size = bytes.getEncodeSize();
        var encoded = ByteBuffer.allocate(size);
        bytes.encode(ActiveMQBuffers.wrappedBuffer(encoded));
        writeDirect(encoded.clear(), sync, callback);
    }

    @Override
    public void write(EncodingSupport bytes, boolean sync) throws Exception {
        var confirmation = new SimpleWaitIOCallback();
        write(bytes, sync, sync ? confirmation : DummyCallback.getInstance());
        if (sync) {
            confirmation.waitCompletion();
        }
    }

    /** Writes the bytes. Never throws; a failure is reported to the callback. */
    @Override
    public void writeDirect(ByteBuffer bytes, boolean sync, IOCallback callback) {
        try {
            put(bytes, new WriteCallbackAdapter(callback, sync || !directory.isMessageJournal()));
        } catch (IOException e) {
            directory.onIOError(e, name);
            WriteCallbackAdapter.fail(callback, e);
        }
    }

    @Override
    public void writeDirect(ByteBuffer bytes, boolean sync) throws IOException {
        try {
            put(bytes, LeaderFile.UNHEARD);
        } catch (IOException e) {
            throw reportFailure(e);
        }
    }

    @Override
    public void blockingWriteDirect(ByteBuffer bytes, boolean sync, boolean releaseBuffer) throws IOException {
        if (directory.isJournal()) {
            writeWithoutPadding(bytes);
        } else {
            writeDirect(bytes, sync);
        }
    }

    /** Compaction pads each file to its full size, although most hold a few records. Those zeros stay out of the log. */
    private void writeWithoutPadding(ByteBuffer bytes) throws IOException {
        var size = bytes.remaining();
        if (position() > 0 || size < requireOpen().length()) {
            writeInChunks(bytes);
            return;
        }
        var used = size;
        while (used >= Long.BYTES && bytes.getLong(bytes.position() + used - Long.BYTES) == 0) {
            used -= Long.BYTES;
        }
        fill(size);
        // The next engine reads only the written part, and the number that ends a record or header can end with zeros.
        writeInChunks(bytes.slice(bytes.position(), Math.min(size, used + Long.BYTES)));
        position(size);
        bytes.position(bytes.limit());
    }

    /**
     * Writes the bytes one megabyte at a time and waits for each commit, so that producers' writes can get in between.
     * Journal compaction writes whole files, and producers would otherwise wait for all of that data.
     */
    private void writeInChunks(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            for (var pieces = 0; pieces < PIECES_IN_A_TURN && bytes.hasRemaining(); pieces++) {
                var count = Math.min(bytes.remaining(), PIECE_BYTES);
                writeDirect(bytes.slice(bytes.position(), count), false);
                bytes.position(bytes.position() + count);
            }
            directory.sync();
        }
    }

    private synchronized void put(ByteBuffer bytes, LogCallback callback) throws IOException {
        var size = bytes.remaining();
        if (directory.writing() != WritePolicy.OPTIONAL) {
            requireOpen().write(position, bytes, callback);
        } else {
            requireOpen().offer(position, bytes, callback);
        }
        position += size;
        bytes.position(bytes.limit());
    }

    @Override
    public int read(ByteBuffer bytes) throws IOException {
        return read(bytes, null);
    }

    @Override
    public synchronized int read(ByteBuffer bytes, @Nullable IOCallback callback) throws IOException {
        try {
            var read = fill(bytes);
            if (callback != null) {
                callback.done();
            }
            bytes.flip();
            return read;
        } catch (IOException e) {
            if (callback != null) {
                WriteCallbackAdapter.fail(callback, e);
            }
            throw file != null && file.isDeleted() ? new DeletedWhileReadException(name) : reportFailure(e);
        }
    }

    private int fill(ByteBuffer bytes) throws IOException {
        var source = requireOpen();
        var available = Math.min(bytes.remaining(), source.length() - position);
        if (available <= 0) {
            return bytes.hasRemaining() ? -1 : 0;
        }
        var count = (int) available;
        var wanted = bytes.slice(bytes.position(), count);
        if (count < ReadAheadBuffer.BYTES) {
            readAhead = readAhead == null ? new ReadAheadBuffer(source) : readAhead;
            readAhead.read(position, wanted);
        } else {
            source.read(position, wanted);
        }
        bytes.position(bytes.position() + count);
        position += count;
        return count;
    }

    @Override
    public synchronized ByteBuffer map(int from, long size) throws IOException {
        var bytes = ByteBuffer.allocate(Math.toIntExact(size));
        requireOpen().read(from, bytes);
        return bytes.flip();
    }

    @Override
    public synchronized void position(long newPosition) {
        position = newPosition;
    }

    @Override
    public synchronized long position() {
        return position;
    }

    /**
     * Waits until earlier writes are committed. A file that holds one sender's data does not wait, because its bytes
     * are followed in the log by the record that the sender's response waits for.
     */
    @Override
    public void sync() throws IOException {
        if (directory.writing() == WritePolicy.ESSENTIAL) {
            directory.sync();
        }
    }

    /**
     * Returns the file's size, or only its used length for an open journal file. Artemis asks for the size of an open
     * journal file only to load it, and then searches for a record at every byte. Scanning megabytes of zeros would
     * prolong a failover.
     */
    @Override
    public synchronized long size() {
        if (file != null && directory.isJournal()) {
            return file.usedLength();
        }

        return file != null
                ? file.length()
                : directory.find(name).map(LeaderFile::length).orElse(0L);
    }

    @Override
    public synchronized void renameTo(String newName) throws IOException {
        close();
        try {
            directory
                    .find(name)
                    .orElseThrow(
                            () -> new NoSuchFileException(directory.name(name).value()))
                    .rename(directory.name(newName));
            name = newName;
        } catch (IOException e) {
            throw reportFailure(e);
        }
    }

    @Override
    public synchronized SequentialFile cloneFile() {
        return new ReplicatedFile(directory, name);
    }

    /** Appends the contents of this file to the target file. */
    @Override
    public void copyTo(SequentialFile target) throws Exception {
        var source = cloneFile();
        source.open();
        target.open();
        target.position(target.size());
        var bytes = ByteBuffer.allocate(PIECE_BYTES);
        while (source.read(bytes.clear()) > 0) {
            target.writeDirect(bytes, false);
        }
        target.close();
        source.close();
    }

    @Override
    public void setTimedBuffer(@Nullable TimedBuffer buffer) {}

    @Override
    public synchronized File getJavaFile() {
        return new File(directory.getDirectory(), name);
    }

    @Override
    public synchronized String toString() {
        return directory.name(name).value();
    }

    private LeaderFile requireOpen() throws ClosedChannelException {
        if (file == null) {
            throw new ClosedChannelException();
        }
        return file;
    }

    private synchronized IOException reportFailure(IOException failure) {
        if (!(failure instanceof ClosedChannelException) && directory.writing() == WritePolicy.ESSENTIAL) {
            directory.onIOError(failure, name);
        }
        return failure;
    }

    /** Reports the outcome of a write to Artemis' I/O callback. */
    private record WriteCallbackAdapter(IOCallback callback, boolean isAwaited) implements LogCallback {

        @Override
        public void committed() {
            callback.done();
        }

        @Override
        public void failed(FencedException reason) {
            fail(callback, reason);
        }

        static void fail(IOCallback callback, IOException reason) {
            callback.onError(ActiveMQExceptionType.IO_ERROR.getCode(), String.valueOf(reason.getMessage()));
        }
    }
}
