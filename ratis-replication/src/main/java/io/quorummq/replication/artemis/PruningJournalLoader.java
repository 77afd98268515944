/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import java.util.List;
import org.apache.activemq.artemis.core.journal.LoaderCallback;
import org.apache.activemq.artemis.core.journal.PreparedTransactionInfo;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.journal.TransactionFailureCallback;
import org.apache.activemq.artemis.utils.collections.LongHashSet;
import org.apache.activemq.artemis.utils.collections.SparseArrayLinkedList;
import org.jspecify.annotations.Nullable;

/**
 * Collects the records of a journal that is being loaded, and drops those that were deleted as it goes. Artemis' own loader keeps
 * them until it has seen 20,000 deletions, which for large messages can be the whole journal: several times its live records.
 */
final class PruningJournalLoader implements LoaderCallback {
    private final SparseArrayLinkedList<RecordInfo> records;
    private final List<PreparedTransactionInfo> prepared;
    private final @Nullable TransactionFailureCallback failures;
    private final long pruneAfterBytes;

    /**
     * The IDs of deleted records. They are kept until loading ends, because a transaction may commit an update to a
     * record after the record was deleted.
     */
    private final LongHashSet deleted = new LongHashSet();

    private long bytesSincePruning;

    /**
     * Creates a loader.
     *
     * @param pruneAfterBytes the heap that newly added records may occupy before deleted records are pruned again
     */
    PruningJournalLoader(
            SparseArrayLinkedList<RecordInfo> records,
            List<PreparedTransactionInfo> prepared,
            @Nullable TransactionFailureCallback failures,
            long pruneAfterBytes) {
        this.records = records;
        this.prepared = prepared;
        this.failures = failures;
        this.pruneAfterBytes = pruneAfterBytes;
    }

    @Override
    public void addRecord(RecordInfo record) {
        records.add(record);
        bytesSincePruning += JournalFootprint.heapBytes(record);
        if (bytesSincePruning > pruneAfterBytes) {
            prune();
        }
    }

    @Override
    public void updateRecord(RecordInfo record) {
        addRecord(record);
    }

    @Override
    public void deleteRecord(long id) {
        deleted.add(id);
    }

    /** Drops the deleted records. Must also be called once the whole journal has been read. */
    void prune() {
        if (!deleted.isEmpty()) {
            records.remove(record -> deleted.contains(record.id));
        }
        bytesSincePruning = 0;
    }

    @Override
    public void addPreparedTransaction(PreparedTransactionInfo transaction) {
        prepared.add(transaction);
    }

    @Override
    public void failedTransaction(long transaction, List<RecordInfo> added, List<RecordInfo> removed) {
        if (failures != null) {
            failures.failedTransaction(transaction, added, removed);
        }
    }
}
