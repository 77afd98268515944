/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.lease;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.visibility.Lease;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.core.journal.IOCompletion;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.persistence.CoreMessageObjectPools;
import org.apache.activemq.artemis.core.persistence.Persister;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores leases (the visibility timeouts and receive counts of received messages) in the message journal. Each message
 * has one record, which is updated on every receive and deleted with the message. Compaction keeps only the latest
 * update.
 */
public final class LeaseJournal {
    /** The journal record type, chosen to be far from Artemis' own types, which count up from 10. */
    public static final byte RECORD_TYPE = 100;

    private static final Logger LOG = LoggerFactory.getLogger(LeaseJournal.class);
    private static final byte VERSION = 1;
    private static final int SIZE = 2 * Byte.BYTES + 5 * Long.BYTES + Integer.BYTES;

    private final StorageManager storage;
    private final FeatureLevel level;

    LeaseJournal(StorageManager storage, FeatureLevel level) {
        this.level = level;
        this.storage = storage;
    }

    /** Stores a lease. Set {@code sync} if a caller is waiting for this record to become durable. */
    @SuppressWarnings("try") // The lock is held but not otherwise referenced.
    void store(long queueId, Lease lease, boolean isNew, boolean sync, IOCompletion completion) throws Exception {
        var stored = new StoredLease(queueId, level.allows(FeatureLevel.RETRY_POLICIES) ? lease : lease.withoutLimit());
        if (isNew) {
            storage.storeMapRecord(lease.recordId(), RECORD_TYPE, Codec.INSTANCE, stored, sync, completion);
            return;
        }
        try (var lock = storage.closeableReadLock()) {
            storage.getMessageJournal()
                    .tryAppendUpdateRecord(
                            lease.recordId(),
                            RECORD_TYPE,
                            Codec.INSTANCE,
                            stored,
                            sync,
                            true,
                            LeaseJournal::warnIfMissing,
                            completion);
        }
    }

    /** Stores a new lease as part of a transaction. */
    @SuppressWarnings("try") // The lock is held but not otherwise referenced.
    void store(long transaction, long queueId, Lease lease) throws Exception {
        try (var lock = storage.closeableReadLock()) {
            storage.getMessageJournal()
                    .appendAddRecordTransactional(
                            transaction,
                            lease.recordId(),
                            RECORD_TYPE,
                            Codec.INSTANCE,
                            new StoredLease(queueId, lease));
        }
    }

    /** Deletes the record of a removed message without waiting for the write. */
    void delete(Lease lease) throws Exception {
        storage.deleteMapRecord(lease.recordId(), false);
    }

    /** Deletes the record as part of the transaction that removes the message. */
    void delete(long transaction, Lease lease) throws Exception {
        storage.deleteMapRecordTx(transaction, lease.recordId());
    }

    /** Decodes the lease in a journal record. */
    public static StoredLease decode(RecordInfo record) {
        var stored = Codec.read(record.wrapData());
        var lease = stored.lease;
        return new StoredLease(
                stored.queueId,
                new Lease(
                        record.id,
                        lease.messageId(),
                        lease.paged(),
                        lease.handle(),
                        lease.visibleAt(),
                        lease.receiveCount(),
                        lease.firstReceived(),
                        lease.limitsAttempts()));
    }

    private static void warnIfMissing(long recordId, boolean found) {
        if (!found) {
            LOG.warn(
                    "Failed to update lease record {}: it is not in the journal. The message's visibility timeout and receive count may be lost at the next failover or restart",
                    recordId);
        }
    }

    /** A lease and the queue that it belongs to. */
    public record StoredLease(long queueId, Lease lease) {}

    private static final class Codec implements Persister<StoredLease> {
        static final Codec INSTANCE = new Codec();

        @Override
        public byte getID() {
            return RECORD_TYPE;
        }

        @Override
        public int getEncodeSize(StoredLease stored) {
            return SIZE + (stored.lease.limitsAttempts() ? Byte.BYTES : 0);
        }

        @Override
        public void encode(ActiveMQBuffer buffer, StoredLease stored) {
            var lease = stored.lease;
            buffer.writeByte(VERSION);
            buffer.writeLong(stored.queueId);
            buffer.writeLong(lease.messageId());
            buffer.writeBoolean(lease.paged());
            buffer.writeLong(lease.handle());
            buffer.writeLong(lease.visibleAt());
            buffer.writeInt(lease.receiveCount());
            buffer.writeLong(lease.firstReceived());
            if (lease.limitsAttempts()) {
                buffer.writeBoolean(true);
            }
        }

        @Override
        public StoredLease decode(ActiveMQBuffer buffer, StoredLease unused, CoreMessageObjectPools pools) {
            return read(buffer);
        }

        static StoredLease read(ActiveMQBuffer buffer) {
            var version = buffer.readByte();
            if (version != VERSION) {
                throw new IllegalStateException(
                        "unsupported lease record version " + version + "; this broker supports version " + VERSION);
            }
            return new StoredLease(
                    buffer.readLong(),
                    new Lease(
                            0,
                            buffer.readLong(),
                            buffer.readBoolean(),
                            buffer.readLong(),
                            buffer.readLong(),
                            buffer.readInt(),
                            buffer.readLong(),
                            buffer.readable() && buffer.readBoolean()));
        }
    }
}
