/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import java.util.List;
import java.util.Set;
import org.apache.activemq.artemis.core.journal.impl.JournalImpl;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalRecordIds;

/**
 * Deletes the other side's records from the journals of a shard that was split, and makes the new shard the owner in
 * the record of the tenant that moves. It runs while there is no engine, so nothing is delivered, pushed, traced or
 * dead-lettered. If it is interrupted, it must run again before an engine starts.
 *
 * @param newShard the number of the shard that the split creates
 * @param movingTransactions the journal ids of the moving tenant's prepared transactions
 */
public record JournalPruner(SplitSide side, int newShard, Set<Long> movingTransactions) {
    public JournalPruner {
        movingTransactions = Set.copyOf(movingTransactions);
    }

    /** Loads and prunes two started journals. When this method returns, all changes have been passed to their files. */
    public void prune(JournalImpl bindingsJournal, JournalImpl messageJournal) throws Exception {
        var bindings = new BindingsPruner(side);
        bindingsJournal.load(bindings);
        var messages = new MessagePruner(side, bindings.droppedQueues(), movingTransactions);
        messageJournal.load(messages);

        for (var transaction : messages.droppedTransactions()) {
            messageJournal.appendRollbackRecord(transaction, true);
        }
        delete(messageJournal, messages.droppedRecords());
        delete(bindingsJournal, bindings.droppedRecords(messages.keptBranches()));
        for (var tenant : bindings.reassignedTenant(newShard).entrySet()) {
            bindingsJournal.appendUpdateRecord(
                    tenant.getKey(), JournalRecordIds.KEY_VALUE_PAIR_RECORD, tenant.getValue(), true);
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
