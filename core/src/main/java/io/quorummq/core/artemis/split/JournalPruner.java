/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import io.quorummq.core.artemis.tenant.TenantRecords;
import io.quorummq.core.message.ShardIds;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.activemq.artemis.core.journal.impl.JournalImpl;
import org.apache.activemq.artemis.core.persistence.impl.journal.BatchingIDGenerator;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalRecordIds;

/**
 * Deletes the other side's records from the journals of a shard that was split, and makes the new shard the owner in
 * the record of the tenant or range that moves. It runs while there is no engine, so nothing is delivered, pushed, traced or
 * dead-lettered. If it is interrupted, it must run again before an engine starts.
 *
 * @param newShard the number of the shard that the split creates
 * @param movingTransactions the journal ids of the moving tenant's prepared transactions
 */
public record JournalPruner(SplitSide side, int newShard, Set<Long> movingTransactions) {
    /**
     * The journal id of the record that is added for a default tenant without one. The engine's id generator, which is
     * not running, counts up from 0 and never gets this far.
     */
    private static final long DEFAULT_TENANT_RECORD_ID = 1L << 62;

    public JournalPruner {
        movingTransactions = Set.copyOf(movingTransactions);
    }

    /**
     * Loads and prunes two started journals. When this method returns, all changes have been passed to their files.
     *
     * @return the test of whether this side keeps an address
     */
    public Predicate<String> prune(JournalImpl bindingsJournal, JournalImpl messageJournal) throws Exception {
        var bindings = BindingsPruner.load(side, bindingsJournal);
        var messages = new MessagePruner(side, bindings, movingTransactions);
        messageJournal.load(messages);

        for (var transaction : messages.droppedTransactions()) {
            messageJournal.appendRollbackRecord(transaction, true);
        }
        delete(messageJournal, messages.droppedRecords());
        delete(bindingsJournal, bindings.droppedRecords(messages.keptBranches()));
        reassignTenant(bindingsJournal, bindings);
        if (side.isNewShard() && side.range().isPresent()) {
            skipIds(bindingsJournal, bindings);
        }
        return bindings.keptAddresses();
    }

    private void reassignTenant(JournalImpl journal, BindingsPruner bindings) throws Exception {
        var records = bindings.reassignedTenant(newShard);
        for (var record : records.entrySet()) {
            journal.appendUpdateRecord(
                    record.getKey(), JournalRecordIds.KEY_VALUE_PAIR_RECORD, record.getValue(), true);
        }
        if (records.isEmpty() && side.tenant().isDefault()) {
            var first = bindings.reassigned(TenantRecords.ofDefaultTenant(), newShard);
            journal.appendAddRecord(DEFAULT_TENANT_RECORD_ID, JournalRecordIds.KEY_VALUE_PAIR_RECORD, first, true);
        }
    }

    /** Keeps two shards of one tenant from giving the same ids to different queues, topics and messages. */
    private void skipIds(JournalImpl journal, BindingsPruner bindings) throws Exception {
        var first = ShardIds.afterSplit(bindings.idCounter(), newShard);
        if (bindings.idCounter() < first) {
            journal.appendAddRecord(
                    first,
                    JournalRecordIds.ID_COUNTER_RECORD,
                    BatchingIDGenerator.createIDEncodingSupport(first + 1),
                    true);
        }
    }

    private static void delete(JournalImpl journal, List<Long> records) throws Exception {
        for (var id : records) {
            journal.tryAppendDeleteRecord(id, null, false);
        }
        journal.flush();
        // Artemis only logs the failure of a deletion that nobody waits for.
        for (var id : records) {
            if (journal.getRecords().containsKey(id)) {
                throw new IllegalStateException("failed to delete journal record " + id + " of another shard's tenant");
            }
        }
    }
}
