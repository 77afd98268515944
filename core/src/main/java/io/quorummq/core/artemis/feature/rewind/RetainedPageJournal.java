/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.rewind;

import java.util.BitSet;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.persistence.CoreMessageObjectPools;
import org.apache.activemq.artemis.core.persistence.Persister;
import org.apache.activemq.artemis.core.persistence.StorageManager;

/**
 * Stores the metadata of the pages of consumed messages that are retained for replay (rewind) in the message journal,
 * with one record per page and one per message that was moved from its page to a delay bucket (an internal queue of
 * delayed messages).
 */
record RetainedPageJournal(StorageManager storage) {
    static final byte PAGE = 101;
    static final byte LEFT = 102;
    private static final byte VERSION = 1;

    long nextId() {
        return storage.generateID();
    }

    /** Stores the metadata of a page as part of a transaction. */
    @SuppressWarnings("try") // The lock only has to be held here.
    void add(long transaction, RetainedPage page) throws Exception {
        try (var lock = storage.closeableReadLock()) {
            storage.getMessageJournal()
                    .appendAddRecordTransactional(
                            transaction, page.recordId(), PAGE, RetainedPagePersister.INSTANCE, page);
        }
    }

    /** Records, as part of a transaction, that a message was moved from its page to a bucket. */
    @SuppressWarnings("try") // The lock only has to be held here.
    void add(long transaction, MovedMessage left) throws Exception {
        try (var lock = storage.closeableReadLock()) {
            storage.getMessageJournal()
                    .appendAddRecordTransactional(
                            transaction, left.recordId(), LEFT, MovedMessagePersister.INSTANCE, left);
        }
    }

    void delete(long transaction, long recordId) throws Exception {
        storage.deleteMapRecordTx(transaction, recordId);
    }

    static RetainedPage page(RecordInfo record) {
        return RetainedPagePersister.read(record.wrapData()).withRecord(record.id);
    }

    static MovedMessage left(RecordInfo record) {
        var read = MovedMessagePersister.read(record.wrapData());
        return new MovedMessage(record.id, read.queueId(), read.page(), read.message());
    }

    private static void requireKnown(byte version) {
        if (version != VERSION) {
            throw new IllegalStateException("a retained-page record has unsupported version " + version
                    + "; this broker supports version " + VERSION);
        }
    }

    /** Identifies a message that was moved from its page to a bucket of delayed messages. */
    record MovedMessage(long recordId, long queueId, long page, int message) {}

    private static final class RetainedPagePersister implements Persister<RetainedPage> {
        static final RetainedPagePersister INSTANCE = new RetainedPagePersister();

        @Override
        public byte getID() {
            return PAGE;
        }

        @Override
        public int getEncodeSize(RetainedPage page) {
            return 2 * Byte.BYTES
                    + 7 * Long.BYTES
                    + 2 * Integer.BYTES
                    + page.gone().toByteArray().length;
        }

        @Override
        public void encode(ActiveMQBuffer buffer, RetainedPage page) {
            buffer.writeByte(VERSION);
            buffer.writeLong(page.queueId());
            buffer.writeLong(page.number());
            buffer.writeInt(page.messages());
            buffer.writeLong(page.bytes());
            buffer.writeLong(page.first());
            buffer.writeLong(page.last());
            buffer.writeLong(page.firstId());
            buffer.writeLong(page.lastId());
            buffer.writeBoolean(page.hasTransactions());
            var bytes = page.gone().toByteArray();
            buffer.writeInt(bytes.length);
            buffer.writeBytes(bytes);
        }

        @Override
        public RetainedPage decode(ActiveMQBuffer buffer, RetainedPage unused, CoreMessageObjectPools pools) {
            return read(buffer);
        }

        static RetainedPage read(ActiveMQBuffer buffer) {
            requireKnown(buffer.readByte());
            return new RetainedPage(
                    0,
                    buffer.readLong(),
                    buffer.readLong(),
                    buffer.readInt(),
                    buffer.readLong(),
                    buffer.readLong(),
                    buffer.readLong(),
                    buffer.readLong(),
                    buffer.readLong(),
                    buffer.readBoolean(),
                    numbers(buffer));
        }

        private static BitSet numbers(ActiveMQBuffer buffer) {
            var bytes = new byte[buffer.readInt()];
            buffer.readBytes(bytes);
            return BitSet.valueOf(bytes);
        }
    }

    private static final class MovedMessagePersister implements Persister<MovedMessage> {
        static final MovedMessagePersister INSTANCE = new MovedMessagePersister();

        @Override
        public byte getID() {
            return LEFT;
        }

        @Override
        public int getEncodeSize(MovedMessage left) {
            return Byte.BYTES + 2 * Long.BYTES + Integer.BYTES;
        }

        @Override
        public void encode(ActiveMQBuffer buffer, MovedMessage left) {
            buffer.writeByte(VERSION);
            buffer.writeLong(left.queueId());
            buffer.writeLong(left.page());
            buffer.writeInt(left.message());
        }

        @Override
        public MovedMessage decode(ActiveMQBuffer buffer, MovedMessage unused, CoreMessageObjectPools pools) {
            return read(buffer);
        }

        static MovedMessage read(ActiveMQBuffer buffer) {
            requireKnown(buffer.readByte());
            return new MovedMessage(0, buffer.readLong(), buffer.readLong(), buffer.readInt());
        }
    }
}
