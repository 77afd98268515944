/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.rewind;

import java.util.BitSet;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.persistence.CoreMessageObjectPools;
import org.apache.activemq.artemis.core.persistence.Persister;
import org.apache.activemq.artemis.core.persistence.StorageManager;

/**
 * Stores the metadata of retained pages in the message journal, with one record per page and one per message that was
 * moved from its page to a bucket.
 */
final class PageJournal {
    static final byte PAGE = 101;
    static final byte LEFT = 102;
    private static final byte VERSION = 1;

    private final StorageManager storage;

    PageJournal(StorageManager storage) {
        this.storage = storage;
    }

    long nextId() {
        return storage.generateID();
    }

    /** Stores the metadata of a page as part of a transaction. */
    @SuppressWarnings("try") // The lock only has to be held here.
    void add(long transaction, KeptPage page) throws Exception {
        try (var lock = storage.closeableReadLock()) {
            storage.getMessageJournal()
                    .appendAddRecordTransactional(transaction, page.recordId(), PAGE, Pages.INSTANCE, page);
        }
    }

    /** Records, as part of a transaction, that a message was moved from its page to a bucket. */
    @SuppressWarnings("try") // The lock only has to be held here.
    void add(long transaction, Left left) throws Exception {
        try (var lock = storage.closeableReadLock()) {
            storage.getMessageJournal()
                    .appendAddRecordTransactional(transaction, left.recordId(), LEFT, OfLeft.INSTANCE, left);
        }
    }

    void delete(long transaction, long recordId) throws Exception {
        storage.deleteMapRecordTx(transaction, recordId);
    }

    static KeptPage page(RecordInfo record) {
        return Pages.read(record.wrapData()).withRecord(record.id);
    }

    static Left left(RecordInfo record) {
        var read = OfLeft.read(record.wrapData());
        return new Left(record.id, read.queueId(), read.page(), read.message());
    }

    private static void requireKnown(byte version) {
        if (version != VERSION) {
            throw new IllegalStateException("a retained-page record has unsupported version " + version
                    + "; this broker supports version " + VERSION);
        }
    }

    /** Identifies a message that was moved from its page to a bucket of delayed messages. */
    record Left(long recordId, long queueId, long page, int message) {}

    private static final class Pages implements Persister<KeptPage> {
        static final Pages INSTANCE = new Pages();

        @Override
        public byte getID() {
            return PAGE;
        }

        @Override
        public int getEncodeSize(KeptPage page) {
            return 2 * Byte.BYTES
                    + 7 * Long.BYTES
                    + 2 * Integer.BYTES
                    + page.gone().toByteArray().length;
        }

        @Override
        public void encode(ActiveMQBuffer buffer, KeptPage page) {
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
        public KeptPage decode(ActiveMQBuffer buffer, KeptPage unused, CoreMessageObjectPools pools) {
            return read(buffer);
        }

        static KeptPage read(ActiveMQBuffer buffer) {
            requireKnown(buffer.readByte());
            return new KeptPage(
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

    private static final class OfLeft implements Persister<Left> {
        static final OfLeft INSTANCE = new OfLeft();

        @Override
        public byte getID() {
            return LEFT;
        }

        @Override
        public int getEncodeSize(Left left) {
            return Byte.BYTES + 2 * Long.BYTES + Integer.BYTES;
        }

        @Override
        public void encode(ActiveMQBuffer buffer, Left left) {
            buffer.writeByte(VERSION);
            buffer.writeLong(left.queueId());
            buffer.writeLong(left.page());
            buffer.writeInt(left.message());
        }

        @Override
        public Left decode(ActiveMQBuffer buffer, Left unused, CoreMessageObjectPools pools) {
            return read(buffer);
        }

        static Left read(ActiveMQBuffer buffer) {
            requireKnown(buffer.readByte());
            return new Left(0, buffer.readLong(), buffer.readLong(), buffer.readInt());
        }
    }
}
