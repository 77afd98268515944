/* SPDX-License-Identifier: Apache-2.0 */
package org.apache.ratis.server.raftlog.segmented;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;

/**
 * Shadows the Ratis class of the same name, and is installed by {@code LocalNodeContext}. It writes the same segment
 * files, but extends them with zeros only while flushes are small. The zeros spare the next flushes a change of the file's
 * size, which for large ones costs less than writing every byte twice. Not thread-safe.
 */
public final class SegmentedRaftLogOutputStream implements Closeable {
    /** The zeros are written only if they are expected to serve at least this many flushes. */
    private static final int FLUSHES_PER_EXTENSION_MIN = 16;

    private static final int AVERAGED_FLUSHES = 8;
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(512 << 10).asReadOnlyBuffer();

    private final File file;
    private final BufferedWriteChannel channel;
    private final CRC32C checksum = new CRC32C();
    private final long segmentBytes;
    private final long extensionBytes;

    /** The end of the entries, including those in the buffer. */
    private long end;

    private long flushedEnd;
    private long zerosEnd;

    /** A new segment begins without zeros, and gets them when its flushes have turned out to be small. */
    private long averageFlushBytes;

    /** Opens a segment, and writes its header unless entries are appended to it. */
    public SegmentedRaftLogOutputStream(
            File file, boolean append, long segmentBytes, long extensionBytes, ByteBuffer buffer) throws IOException {
        this.file = file;
        this.segmentBytes = segmentBytes;
        this.extensionBytes = Math.min(extensionBytes, ZEROS.capacity());
        averageFlushBytes = this.extensionBytes / FLUSHES_PER_EXTENSION_MIN;
        channel = BufferedWriteChannel.open(file, append, buffer);
        if (!append) {
            channel.writeToChannel(SegmentedRaftLogFormat.getHeaderBytebuffer());
            channel.flush();
        }
        end = file.length();
        flushedEnd = end;
    }

    /** Buffers the entry's length, the entry, and the checksum of both. */
    public void write(LogEntryProto entry) throws IOException {
        var checkedBytes = CodedOutputStream.computeMessageSizeNoTag(entry);
        channel.writeToBuffer(checkedBytes + Integer.BYTES, buffer -> {
            var checked = buffer.slice(buffer.position(), checkedBytes);
            CodedOutputStream.newInstance(checked.duplicate()).writeMessageNoTag(entry);
            checksum.reset();
            checksum.update(checked);
            buffer.position(buffer.position() + checkedBytes).putInt((int) checksum.getValue());
        });
        end += checkedBytes + Integer.BYTES;
    }

    /** Makes the entries durable. */
    public void flush() throws IOException {
        extendIfWorthwhile();
        channel.flush();
    }

    CompletableFuture<Void> asyncFlush(ExecutorService executor) throws IOException {
        extendIfWorthwhile();
        return channel.asyncFlush(executor);
    }

    private void extendIfWorthwhile() throws IOException {
        if (end == flushedEnd) {
            return;
        }
        averageFlushBytes += (end - flushedEnd - averageFlushBytes) / AVERAGED_FLUSHES;
        flushedEnd = end;
        if (end > zerosEnd && averageFlushBytes * FLUSHES_PER_EXTENSION_MIN < extensionBytes) {
            channel.preallocateIfNecessary(0, (segment, _) -> extend(segment));
        }
    }

    private long extend(FileChannel segment) throws IOException {
        var zeros = ZEROS.slice(0, Math.clamp(segmentBytes - end, 0, (int) extensionBytes));
        while (zeros.hasRemaining()) {
            segment.write(zeros, end + zeros.position());
        }
        zerosEnd = end + zeros.limit();
        return zeros.limit();
    }

    /** Flushes the entries and cuts off the zeros. */
    @Override
    public void close() throws IOException {
        try (channel) {
            channel.flush();
        }
    }

    @Override
    public String toString() {
        return file.getName();
    }
}
