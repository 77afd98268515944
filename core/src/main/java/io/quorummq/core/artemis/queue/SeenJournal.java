/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.storage.StorageOperation;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.journal.impl.dataformat.ByteArrayEncoding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;

/** Stores seen ranges in the message journal. A record is replaced by adding the next one and then deleting it. */
record SeenJournal(ActiveMQServer server) {
    /** The record type of a {@link StoredRange}. */
    static final byte RANGE = 108;

    /** The record type of a {@link StoredLoss}. */
    static final byte LOSS = 109;

    static final long NO_RECORD = -1;

    long newRecordId() {
        return server.getStorageManager().generateID();
    }

    CompletableFuture<Boolean> add(StoredRange stored) throws Exception {
        var range = stored.range();
        return add(
                stored.recordId(),
                RANGE,
                ByteBuffer.allocate(3 * Long.BYTES + Integer.BYTES)
                        .putLong(stored.queueId())
                        .putLong(range.lastId())
                        .putLong(range.page())
                        .putInt(range.end()));
    }

    CompletableFuture<Boolean> add(StoredLoss loss) throws Exception {
        return add(loss.recordId(), LOSS, ByteBuffer.allocate(Long.BYTES).putLong(loss.id()));
    }

    @SuppressWarnings({"try", "ByteBufferBackingArray"}) // The lock is only held, and the buffer is the whole array.
    private CompletableFuture<Boolean> add(long id, byte type, ByteBuffer bytes) throws Exception {
        var storage = server.getStorageManager();
        try (var operation = new StorageOperation(server);
                var lock = storage.closeableReadLock()) {
            storage.getMessageJournal()
                    .appendAddRecord(id, type, new ByteArrayEncoding(bytes.array()), true, operation.completion());
            return operation.whenDurable(true);
        }
    }

    /** Deletes a record, if there is one, without waiting for the write. */
    void delete(long recordId) throws Exception {
        if (recordId != NO_RECORD) {
            server.getStorageManager().deleteMapRecord(recordId, false);
        }
    }

    record StoredRange(long recordId, long queueId, SeenRange range) {
        static StoredRange decode(RecordInfo record) {
            var in = record.wrapData();
            return new StoredRange(record.id, in.readLong(), new SeenRange(in.readLong(), in.readLong(), in.readInt()));
        }
    }

    /** The latest loss of history, in which any message with an ID below that of the record may have been delivered. */
    record StoredLoss(long recordId, long id) {
        static StoredLoss decode(RecordInfo record) {
            return new StoredLoss(record.id, record.wrapData().readLong());
        }
    }
}
