/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import java.util.List;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Stores how far forwarding has come, in the message journal and in the transactions that move the messages. A split
 * leaves these records on both shards, so the position of a name follows it to its new owner.
 */
record PositionJournal(ActiveMQServer server) {
    /** The record type for an outbox: its next sequence number, and the delivered messages that it still contains. */
    static final byte SENT = 105;

    /** The record type for an owner: the last batch that it has stored from one shard for one address. */
    static final byte RECEIVED = 106;

    /** Adds a record when the transaction commits. */
    @SuppressWarnings("try") // The lock is held but not otherwise referenced.
    Position add(Transaction tx, byte type, long source, String address, long sequence, List<Long> ids)
            throws Exception {
        var storage = server.getStorageManager();
        var position = new Position(storage.generateID(), source, address, sequence, List.copyOf(ids));
        var bytes = BinaryFormat.write(Long.BYTES * (ids.size() + 8), out -> {
            out.writeLong(source);
            out.writeUTF(address);
            out.writeLong(sequence);
            BinaryFormat.writeIds(out, ids);
        });
        try (var lock = storage.closeableReadLock()) {
            storage.getMessageJournal().appendAddRecordTransactional(tx.getID(), position.recordId(), type, bytes);
        }
        tx.setContainsPersistent();
        return position;
    }

    /** Deletes a record, if there is one, when the transaction commits. */
    void delete(Transaction tx, @Nullable Position position) throws Exception {
        if (position != null) {
            server.getStorageManager().deleteMapRecordTx(tx.getID(), position.recordId());
            tx.setContainsPersistent();
        }
    }

    /** Deletes a record without waiting for the write. */
    void delete(Position position) throws Exception {
        server.getStorageManager().deleteMapRecord(position.recordId(), false);
    }

    static Position decode(RecordInfo stored) {
        return BinaryFormat.read(
                stored.data,
                in -> new Position(stored.id, in.readLong(), in.readUTF(), in.readLong(), BinaryFormat.readIds(in)));
    }

    /**
     * A stored position.
     *
     * @param source the id of the outbox in a {@link #SENT} record, and its shard in a {@link #RECEIVED} record
     */
    record Position(long recordId, long source, String address, long sequence, List<Long> ids) {}
}
