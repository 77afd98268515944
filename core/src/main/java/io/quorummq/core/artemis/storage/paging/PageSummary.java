/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.utils.collections.LongHashSet;

/**
 * The number and size of the messages that one page holds for each queue. It is stored next to a full page, so that a
 * backlog can be counted without reading it. The totals include the messages of all transactions, so they apply only
 * if all of {@link #transactions()} have committed. A page with large messages gets no summary.
 *
 * <p>The stored form consists of big-endian numbers: the version (1 byte), the length of the page file (8), its number
 * of messages (4), the number of transactions (4), their IDs (8 each), the ID, messages and bytes of each queue (8
 * each), and a CRC32C of all that (4).
 */
public final class PageSummary {
    private static final byte VERSION = 2;
    private static final int HEADER_BYTES = Byte.BYTES + Long.BYTES + 2 * Integer.BYTES;
    private static final int QUEUE_BYTES = 3 * Long.BYTES;

    /**
     * A page with more transactions gets its summary when their IDs are erased. Few such pages can exist, because the
     * number of transaction records is limited.
     */
    private static final int TRANSACTIONS_MAX = 1000;

    private final Map<Long, Total> queues = new HashMap<>();
    private final Set<Long> transactions = new LongHashSet();
    private int messages;
    private boolean isComplete = true;

    /** The messages of one queue. */
    public static final class Total {
        private long messages;
        private long bytes;

        public void add(long moreMessages, long moreBytes) {
            messages += moreMessages;
            bytes += moreBytes;
        }

        public long messages() {
            return messages;
        }

        public long bytes() {
            return bytes;
        }
    }

    /** Adds the next message of the page. */
    public void add(PagedMessage message) throws ActiveMQException {
        messages++;
        if (isComplete && message.getTransactionID() > 0) {
            transactions.add(message.getTransactionID());
        }
        isComplete &=
                transactions.size() <= TRANSACTIONS_MAX && !message.getMessage().isLargeMessage();
        if (isComplete) {
            var bytes = message.getPersistentSize();
            for (var queue : message.getQueueIDs()) {
                queues.computeIfAbsent(queue, first -> new Total()).add(1, bytes);
            }
        }
    }

    public int messages() {
        return messages;
    }

    /** Returns the totals by queue ID. */
    public Map<Long, Total> queues() {
        return queues;
    }

    /** Returns the IDs of the transactions in which messages of the page were sent. */
    public Set<Long> transactions() {
        return transactions;
    }

    /** Returns whether this summary describes all messages and may be stored. */
    public boolean isComplete() {
        return isComplete;
    }

    public ByteBuffer encode(long pageBytes) {
        var buffer = ByteBuffer.allocate(
                HEADER_BYTES + transactions.size() * Long.BYTES + queues.size() * QUEUE_BYTES + Integer.BYTES);
        buffer.put(VERSION).putLong(pageBytes).putInt(messages).putInt(transactions.size());
        transactions.forEach(buffer::putLong);
        queues.forEach((id, total) -> buffer.putLong(id).putLong(total.messages).putLong(total.bytes));
        return buffer.putInt(checksum(buffer, buffer.position())).flip();
    }

    /** Returns empty if the bytes are damaged, have another version, or describe a page of another length. */
    public static Optional<PageSummary> decode(ByteBuffer stored, long pageBytes) {
        var end = stored.limit() - Integer.BYTES;
        if (end < HEADER_BYTES
                || stored.getInt(end) != checksum(stored, end)
                || stored.get() != VERSION
                || stored.getLong() != pageBytes) {
            return Optional.empty();
        }
        var summary = new PageSummary();
        summary.messages = stored.getInt();
        var transactionCount = stored.getInt();
        var queueBytes = end - HEADER_BYTES - (long) transactionCount * Long.BYTES;
        if (transactionCount < 0 || queueBytes < 0 || queueBytes % QUEUE_BYTES != 0) {
            return Optional.empty();
        }
        for (var left = transactionCount; left > 0; left--) {
            summary.transactions.add(stored.getLong());
        }
        while (stored.position() < end) {
            summary.queues
                    .computeIfAbsent(stored.getLong(), first -> new Total())
                    .add(stored.getLong(), stored.getLong());
        }
        return Optional.of(summary);
    }

    private static int checksum(ByteBuffer buffer, int length) {
        var crc = new CRC32C();
        crc.update(buffer.slice(0, length));
        return (int) crc.getValue();
    }
}
