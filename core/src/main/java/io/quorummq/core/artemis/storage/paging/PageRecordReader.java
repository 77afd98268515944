/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import io.netty.buffer.Unpooled;
import io.quorummq.core.artemis.message.unreadable.PageRecords;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.core.buffers.impl.ChannelBufferWrapper;
import org.apache.activemq.artemis.core.io.SequentialFile;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.impl.Page;
import org.apache.activemq.artemis.core.paging.impl.PageReadWriter;
import org.apache.activemq.artemis.core.paging.impl.PagedMessageImpl;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.utils.collections.LinkedList;
import org.apache.activemq.artemis.utils.collections.LinkedListImpl;

/**
 * Reads the records of a page file in sequence, holding only a few blocks of the file in memory. In Artemis' format, a record is an
 * opening brace, the length of the encoded message, the encoded message, and a closing brace. The encoded message starts with the id
 * of its transaction.
 */
public final class PageRecordReader implements AutoCloseable {
    /** The position of the transaction id within a record. */
    public static final int TRANSACTION_ID_OFFSET = Byte.BYTES + Integer.BYTES;

    /** The replicated store verifies blocks of this size, so a smaller or unaligned read saves nothing. */
    private static final int BLOCK_BYTES = 64 << 10;

    private final SequentialFile file;
    private final long fileBytes;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowStart;
    private long offset;
    private int recordBytes;

    /**
     * Opens a separate handle on the file and positions the reader before the record that starts at the offset.
     *
     * @throws NoSuchFileException if the page was deleted
     */
    public PageRecordReader(SequentialFile page, long offset) throws Exception {
        this.file = page.cloneFile();
        this.offset = offset;
        if (!file.exists()) {
            throw new NoSuchFileException(file.getFileName());
        }
        file.open();
        fileBytes = file.size();
    }

    /** Replaces {@link Page#read}, which fails at an unreadable large message. A missing file has no messages. */
    public static LinkedList<PagedMessage> readAll(Page page, StorageManager storage, boolean onlyLarge)
            throws Exception {
        var messages = new LinkedListImpl<PagedMessage>();
        if (page.getFile().exists()) {
            try (var records = new PageRecordReader(page.getFile(), 0)) {
                for (var number = 0; records.next(); number++) {
                    if (!onlyLarge || PagedMessageImpl.isLargeMessage(records.encoded())) {
                        messages.addTail(records.decode(storage)
                                .setPageNumber(page.getPageId())
                                .setMessageNumber(number));
                    }
                }
            }
        }
        return messages;
    }

    /** Moves to the next record. Returns false at the end of the file, and at a record that a crash left incomplete. */
    public boolean next() throws Exception {
        offset += recordBytes;
        recordBytes = 0;
        if (fileBytes - offset < PageReadWriter.SIZE_RECORD) {
            return false;
        }
        var header = bytes(offset, TRANSACTION_ID_OFFSET);
        var length = (long) header.getInt(Byte.BYTES) + PageReadWriter.SIZE_RECORD;
        if (header.get(0) != '{' || length < PageReadWriter.SIZE_RECORD || length > fileBytes - offset) {
            return false;
        }
        if (bytes(offset, (int) length).get((int) length - 1) != '}') {
            return false;
        }
        recordBytes = (int) length;
        return true;
    }

    /** Returns where the current record starts or, after the last record, where the valid part of the file ends. */
    public long offset() {
        return offset;
    }

    /** Returns the length of the current record in the file. */
    public int recordBytes() {
        return recordBytes;
    }

    /**
     * Returns the id of the transaction in which the current message was sent, or a negative number if there was none.
     */
    public long transactionId() throws Exception {
        return bytes(offset, recordBytes).getLong(TRANSACTION_ID_OFFSET);
    }

    /** Decodes the current record. An unreadable message becomes a placeholder. */
    public PagedMessage decode(StorageManager storage) throws Exception {
        return PageRecords.decode(encoded(), storage);
    }

    private ActiveMQBuffer encoded() throws Exception {
        var encodedBytes = recordBytes - PageReadWriter.SIZE_RECORD;
        var encoded = bytes(offset, recordBytes).slice(TRANSACTION_ID_OFFSET, encodedBytes);
        return new ChannelBufferWrapper(Unpooled.wrappedBuffer(encoded));
    }

    private ByteBuffer bytes(long from, int count) throws Exception {
        if (from < windowStart || from + count > windowStart + window.limit()) {
            moveWindow(from, from + count);
        }
        return window.slice((int) (from - windowStart), count);
    }

    /** Keeps the bytes that the old and the new window have in common, and reads the rest. */
    private void moveWindow(long from, long to) throws Exception {
        var start = from / BLOCK_BYTES * BLOCK_BYTES;
        var end = Math.min(fileBytes, Math.ceilDiv(to, BLOCK_BYTES) * BLOCK_BYTES);
        var kept = (int) Math.max(0, windowStart + window.limit() - start);
        var length = Math.toIntExact(end - start);
        var moved = window.capacity() >= length ? window : ByteBuffer.allocate(length);
        System.arraycopy(window.array(), window.limit() - kept, moved.array(), 0, kept);
        window = moved.limit(length);
        windowStart = start;
        file.position(start + kept);
        if (file.read(window.slice(kept, length - kept)) != length - kept) {
            throw new EOFException(
                    "Page file " + file.getFileName() + " ends before offset " + end + "; it may be truncated");
        }
    }

    @Override
    public void close() throws IOException {
        try {
            file.close(false, false);
        } catch (Exception e) {
            throw new IOException(
                    "Failed to close page file " + file.getFileName()
                            + " after reading it; its messages are not affected",
                    e);
        }
    }
}
