/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.half;

import java.util.function.Consumer;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.spi.core.protocol.MessagePersister;

/**
 * Stores half messages (transactional messages that await a commit or rollback) in the message journal, with one record
 * per message and one update each time its producer is asked for the decision. Writes use the operation context of the
 * calling thread.
 */
@SuppressWarnings("try") // The locks are held but not otherwise referenced.
record HalfMessageJournal(StorageManager storage) {
    static final byte MESSAGE = 103;
    static final byte ASKED = 104;
    private static final byte VERSION = 1;

    static byte[] encode(Message message) {
        return toBytes(buffer -> message.getPersister().encode(buffer, message));
    }

    Message decode(HalfMessage half) {
        return MessagePersister.getInstance()
                .decode(ActiveMQBuffers.wrappedBuffer(half.encoded.clone()), null, null, storage);
    }

    void add(Transaction tx, HalfMessage half) throws Exception {
        var record = toBytes(buffer -> {
            writeSchedule(buffer, half);
            buffer.writeLong(half.queueId);
            buffer.writeString(half.sender.account());
            buffer.writeString(half.sender.replyTo());
            buffer.writeString(half.sender.key());
            buffer.writeLong(half.intervalMillis);
            buffer.writeLong(half.delayMillis);
            buffer.writeBytes(half.encoded);
        });
        try (var lock = storage.closeableReadLock()) {
            storage.getMessageJournal().appendAddRecordTransactional(tx.getID(), half.id, MESSAGE, record);
        }
        tx.setContainsPersistent();
    }

    static HalfMessage read(RecordInfo record) {
        var buffer = record.wrapData();
        requireVersion(buffer);
        var nextQuery = buffer.readLong();
        var queries = buffer.readInt();
        var half = new HalfMessage(
                record.id,
                buffer.readLong(),
                new HalfMessage.Sender(buffer.readString(), buffer.readString(), buffer.readString()),
                buffer.readLong(),
                buffer.readLong(),
                rest(buffer));
        half.nextQuery = nextQuery;
        half.queries = queries;
        return half;
    }

    void storeCheckBack(Transaction tx, HalfMessage half) throws Exception {
        try (var lock = storage.closeableReadLock()) {
            storage.getMessageJournal()
                    .appendUpdateRecordTransactional(
                            tx.getID(), half.id, ASKED, toBytes(buffer -> writeSchedule(buffer, half)));
        }
        tx.setContainsPersistent();
    }

    static void readCheckBack(RecordInfo record, HalfMessage half) {
        var buffer = record.wrapData();
        requireVersion(buffer);
        half.nextQuery = buffer.readLong();
        half.queries = buffer.readInt();
    }

    void delete(Transaction tx, HalfMessage half) throws Exception {
        storage.deleteMapRecordTx(tx.getID(), half.id);
        tx.setContainsPersistent();
    }

    private static void writeSchedule(ActiveMQBuffer buffer, HalfMessage half) {
        buffer.writeByte(VERSION);
        buffer.writeLong(half.nextQuery);
        buffer.writeInt(half.queries);
    }

    private static void requireVersion(ActiveMQBuffer buffer) {
        var version = buffer.readByte();
        if (version != VERSION) {
            throw new IllegalStateException(
                    "unsupported half message record version " + version + "; this broker supports version " + VERSION);
        }
    }

    private static byte[] toBytes(Consumer<ActiveMQBuffer> writer) {
        var buffer = ActiveMQBuffers.dynamicBuffer(256);
        writer.accept(buffer);
        return rest(buffer);
    }

    private static byte[] rest(ActiveMQBuffer buffer) {
        var bytes = new byte[buffer.readableBytes()];
        buffer.readBytes(bytes);
        return bytes;
    }
}
