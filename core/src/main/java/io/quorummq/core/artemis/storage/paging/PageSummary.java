/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import io.quorummq.core.artemis.storage.message.MessageIds;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.utils.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/**
 * The number and size of the messages that one page holds for each queue. It is stored next to a full page, so that a
 * backlog can be counted without reading it. The totals include the messages of all transactions, so they apply only
 * if all of {@link #transactions()} have committed. A page with large messages gets no summary.
 *
 * <p>The stored form consists of big-endian numbers: the version (1 byte), the length of the page file (8), its number
 * of messages (4), the number of transactions (4), their IDs (8 each), the number of hashes (4), the hashes of the messages'
 * IDs (4 each), the ID, messages and bytes of each queue (8 each), and a CRC32C of all that (4). Version 2 lacks the hashes and their number.
 */
public final class PageSummary {
    private static final byte VERSION = 3;
    private static final byte VERSION_WITHOUT_IDS = 2;
    private static final int HEADER_BYTES = Byte.BYTES + Long.BYTES + 2 * Integer.BYTES;
    private static final int QUEUE_BYTES = 3 * Long.BYTES;

    /**
     * A page with more transactions gets its summary when their IDs are erased. Few such pages can exist, because the
     * number of transaction records is limited.
     */
    private static final int TRANSACTIONS_MAX = 1000;

    private final Map<Long, Total> queues = new HashMap<>();
    private final Set<Long> transactions = new LongHashSet();

    /** The hashes of the IDs that users see, or null if they are unknown. */
    private int @Nullable [] ids = new int[16];

    private int idCount;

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
        addIds(message.getMessage());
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

    private void addIds(Message message) {
        try {
            var shown = MessageIds.shown(message);
            var origin = MessageIds.origin(message, shown);
            addId(shown);
            if (origin != shown) {
                addId(origin);
            }
        } catch (RuntimeException unreadable) {
            // The message goes into quarantine, where no search looks.
        }
    }

    private void addId(long id) {
        var known = Objects.requireNonNull(ids);
        ids = idCount < known.length ? known : Arrays.copyOf(known, idCount + idCount / 2);
        ids[idCount++] = Long.hashCode(id);
    }

    /** Returns false only if no message of the page has one of these IDs as its own or its origin ID. */
    public boolean mayHaveAny(Set<Long> wanted) {
        var hashes = wanted.stream().mapToInt(Object::hashCode).sorted().toArray();
        for (var i = 0; ids != null && i < idCount; i++) {
            if (Arrays.binarySearch(hashes, ids[i]) >= 0) {
                return true;
            }
        }
        return ids == null;
    }

    /** Returns a test that is less exact than {@link #mayHaveAny}, but small enough to keep. Most pages have a narrow range of IDs. */
    public LongPredicate idRange() {
        var least = ids == null ? Integer.MIN_VALUE : Integer.MAX_VALUE;
        var greatest = ids == null ? Integer.MAX_VALUE : Integer.MIN_VALUE;
        for (var i = 0; ids != null && i < idCount; i++) {
            least = Math.min(least, ids[i]);
            greatest = Math.max(greatest, ids[i]);
        }
        var from = least;
        var to = greatest;
        return id -> Long.hashCode(id) >= from && Long.hashCode(id) <= to;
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

    public ByteBuffer encode(long pageBytes, boolean withIds) {
        var hashes = withIds && ids != null ? Arrays.copyOf(ids, idCount) : null;
        var buffer = ByteBuffer.allocate(HEADER_BYTES
                + transactions.size() * Long.BYTES
                + (hashes == null ? 0 : (1 + hashes.length) * Integer.BYTES)
                + queues.size() * QUEUE_BYTES
                + Integer.BYTES);
        buffer.put(hashes == null ? VERSION_WITHOUT_IDS : VERSION);
        buffer.putLong(pageBytes).putInt(messages).putInt(transactions.size());
        transactions.forEach(buffer::putLong);
        if (hashes != null) {
            buffer.putInt(hashes.length);
            IntStream.of(hashes).forEach(buffer::putInt);
        }
        queues.forEach((id, total) -> buffer.putLong(id).putLong(total.messages).putLong(total.bytes));
        return buffer.putInt(checksum(buffer, buffer.position())).flip();
    }

    /** Returns empty if the bytes are damaged, have another version, or describe a page of another length. */
    public static Optional<PageSummary> decode(ByteBuffer stored, long pageBytes) {
        var end = stored.limit() - Integer.BYTES;
        if (end < HEADER_BYTES
                || stored.getInt(end) != checksum(stored, end)
                || (stored.get(0) != VERSION && stored.get(0) != VERSION_WITHOUT_IDS)
                || stored.position(1).getLong() != pageBytes) {
            return Optional.empty();
        }
        try {
            return Optional.of(decodeContent(stored.limit(end)));
        } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException damaged) {
            return Optional.empty();
        }
    }

    private static PageSummary decodeContent(ByteBuffer stored) {
        var summary = new PageSummary();
        summary.messages = stored.getInt();
        for (var left = stored.getInt(); left != 0; left--) {
            summary.transactions.add(stored.getLong());
        }
        summary.ids = null;
        if (stored.get(0) == VERSION) {
            var count = stored.getInt();
            var hashes = new int[Objects.checkIndex(count, stored.remaining())];
            stored.asIntBuffer().get(hashes);
            stored.position(stored.position() + count * Integer.BYTES);
            summary.ids = hashes;
            summary.idCount = count;
        }
        while (stored.hasRemaining()) {
            summary.queues
                    .computeIfAbsent(stored.getLong(), first -> new Total())
                    .add(stored.getLong(), stored.getLong());
        }
        return summary;
    }

    private static int checksum(ByteBuffer buffer, int length) {
        var crc = new CRC32C();
        crc.update(buffer.slice(0, length));
        return (int) crc.getValue();
    }
}
