/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.unreadable;

import java.util.Arrays;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.impl.PagedMessageImpl;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.spi.core.protocol.MessagePersister;

/** Decodes the records of page files. Each has a transaction id, the kind of its message, the message, and its queue ids. */
public final class PageRecords {
    private static final byte LARGE_AMQP = 2;

    private PageRecords() {}

    /** Decodes the record that fills the buffer. */
    public static PagedMessage decode(ActiveMQBuffer record, StorageManager storage) {
        try {
            var message = new PagedMessageImpl(record.readableBytes(), storage);
            message.decode(record);
            message.initMessage(storage);
            return message;
        } catch (RuntimeException e) {
            record.readerIndex(0);
            if (!PagedMessageImpl.isLargeMessage(record)) {
                throw e;
            }
            return withLargePlaceholder(record, storage);
        }
    }

    /** Artemis finds the queue ids after a large message only by decoding it. */
    private static PagedMessage withLargePlaceholder(ActiveMQBuffer record, StorageManager storage) {
        var transaction = record.readLong();
        var message = record.readByte() == LARGE_AMQP
                ? MessagePersister.getInstance()
                        .decode(
                                record.readSlice(startOfQueueIds(record, storage) - record.readerIndex()),
                                null,
                                null,
                                storage)
                : MessageRecords.decodeLargeCore(record.readSlice(record.readInt()), storage)
                        .toMessage();
        message.usageUp();
        var queueIds = new long[record.readInt()];
        Arrays.setAll(queueIds, index -> record.readLong());
        return new PagedMessageImpl(message, queueIds, transaction);
    }

    /** Finds the longest run of possible ids that ends the record and follows its own count. */
    private static int startOfQueueIds(ActiveMQBuffer record, StorageManager storage) {
        var found = record.writerIndex() - Integer.BYTES;
        var count = 1;
        for (var at = record.writerIndex() - Long.BYTES; at >= record.readerIndex(); at -= Long.BYTES, count++) {
            if (record.getLong(at) <= 0 || record.getLong(at) > storage.getCurrentID()) {
                break;
            }
            if (record.getInt(at - Integer.BYTES) == count) {
                found = at - Integer.BYTES;
            }
        }
        return found;
    }
}
