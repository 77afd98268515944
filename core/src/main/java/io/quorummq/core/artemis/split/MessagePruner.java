/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import io.quorummq.core.artemis.feature.remote.Decisions;
import io.quorummq.core.artemis.protocol.mqtt.MqttEngine;
import io.quorummq.core.artemis.security.xa.XaOwnerRegistry;
import io.quorummq.core.tenant.TenantName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.activemq.artemis.core.journal.LoaderCallback;
import org.apache.activemq.artemis.core.journal.PreparedTransactionInfo;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalRecordIds;
import org.apache.activemq.artemis.core.persistence.impl.journal.codec.DuplicateIDEncoding;
import org.apache.activemq.artemis.core.persistence.impl.journal.codec.XidEncoding;
import org.apache.activemq.artemis.utils.collections.LongHashSet;

/**
 * Selects the records and prepared transactions of the message journal that belong to the other side of a split. It
 * keeps only their ids in memory. Leases, half messages, rewind records, page transactions and large message bodies are
 * left alone, because an engine deletes those that have no queue or message when it starts.
 */
final class MessagePruner implements LoaderCallback {
    private final SplitSide side;
    private final Predicate<String> keptAddresses;
    private final Set<Long> droppedQueues;
    private final Set<Long> movingTransactions;
    private final LongHashSet dropped = new LongHashSet();

    /** The messages that a queue of this side refers to, which stay even if the other side refers to them too. */
    private final LongHashSet referenced = new LongHashSet();

    private final List<Long> droppedTransactions = new ArrayList<>();
    private final Set<String> keptBranches = new HashSet<>();

    MessagePruner(SplitSide side, BindingsPruner bindings, Set<Long> movingTransactions) {
        this.side = side;
        this.keptAddresses = bindings.keptAddresses();
        this.droppedQueues = bindings.droppedQueues();
        this.movingTransactions = movingTransactions;
    }

    @Override
    public void addRecord(RecordInfo record) {
        if (isDropped(record)) {
            dropped.add(record.id);
        }
    }

    private boolean isDropped(RecordInfo record) {
        return switch (record.getUserRecordType()) {
            case JournalRecordIds.ACKNOWLEDGE_CURSOR,
                    JournalRecordIds.PAGE_CURSOR_COMPLETE,
                    JournalRecordIds.PAGE_CURSOR_COUNTER_VALUE,
                    JournalRecordIds.PAGE_CURSOR_COUNTER_INC,
                    JournalRecordIds.PAGE_CURSOR_PENDING_COUNTER -> isOfDroppedQueue(record);
            case JournalRecordIds.DUPLICATE_ID -> !keptAddresses.test(addressOfDuplicateId(record));
            case Decisions.RECORD_TYPE -> side.isNewShard(); // The owners know the coordinator by its number.
            case JournalRecordIds.HEURISTIC_COMPLETION -> !side.keeps(TenantName.DEFAULT); // Only operators see these.
            default -> !side.keeps(TenantName.DEFAULT) && MqttEngine.ownsRecordType(record.getUserRecordType());
        };
    }

    /** Applies to records that begin with the id of their queue. */
    private boolean isOfDroppedQueue(RecordInfo record) {
        return droppedQueues.contains(record.wrapData().readLong());
    }

    private static String addressOfDuplicateId(RecordInfo record) {
        var id = new DuplicateIDEncoding();
        id.decode(record.wrapData());
        return id.address.toString();
    }

    @Override
    public void updateRecord(RecordInfo record) {
        if (record.getUserRecordType() == JournalRecordIds.ADD_REF) {
            (isOfDroppedQueue(record) ? dropped : referenced).add(record.id);
        }
    }

    @Override
    public void deleteRecord(long id) {
        dropped.remove(id);
        referenced.remove(id);
    }

    @Override
    public void addPreparedTransaction(PreparedTransactionInfo transaction) {
        if (movingTransactions.contains(transaction.getId()) == side.isNewShard()) {
            keptBranches.add(XaOwnerRegistry.key(new XidEncoding(transaction.getExtraData()).xid));
        } else {
            droppedTransactions.add(transaction.getId());
        }
    }

    @Override
    public void failedTransaction(long transaction, List<RecordInfo> added, List<RecordInfo> removed) {
        // The engine will find this transaction again.
    }

    List<Long> droppedRecords() {
        return dropped.stream().filter(id -> !referenced.contains(id)).sorted().toList();
    }

    List<Long> droppedTransactions() {
        return droppedTransactions;
    }

    /** Returns the keys under which the owners of this side's prepared transactions are stored. */
    Set<String> keptBranches() {
        return keptBranches;
    }
}
