/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import io.netty.util.collection.LongObjectHashMap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.journal.impl.JournalReaderCallback;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalRecordIds;

/**
 * Adds up a size, such as heap usage, over the live records of an Artemis journal while it is read, without retaining
 * the records. {@link RecoveryHeapCheck} uses it to estimate whether the journal fits in memory.
 */
final class JournalFootprint implements JournalReaderCallback {
    /**
     * The heap overhead of a message beyond its encoded size: the message object, its reference, and their entries in
     * the maps that are built during loading.
     */
    private static final long MESSAGE_BYTES = 550;

    /**
     * The heap overhead of a record beyond its encoded size: the record object and its entry in the journal's index.
     */
    private static final long RECORD_BYTES = 100;

    /** The heap that this class needs to track the weight of one record. */
    private static final int TRACKING_BYTES = 64;

    private final ToLongFunction<RecordInfo> weight;
    private final long trackedMax;
    private final LongObjectHashMap<Long> weights = new LongObjectHashMap<>();
    private final LongObjectHashMap<List<Long>> uncommitted = new LongObjectHashMap<>();
    private long total;
    private long peak;

    /**
     * Creates an empty footprint.
     *
     * @param memoryBytes the heap that may be used for tracking; records beyond that limit are treated as never
     *     deleted
     */
    JournalFootprint(ToLongFunction<RecordInfo> weight, long memoryBytes) {
        this.weight = weight;
        this.trackedMax = memoryBytes / TRACKING_BYTES;
    }

    /** Returns the heap that a record of the message journal occupies while the engine is loading. */
    static long heapBytes(RecordInfo record) {
        var isMessage = record.userRecordType == JournalRecordIds.ADD_MESSAGE_PROTOCOL
                || record.userRecordType == JournalRecordIds.ADD_LARGE_MESSAGE;
        return record.data.length + (isMessage ? MESSAGE_BYTES : RECORD_BYTES);
    }

    /** Returns the total weight of the records that have not been deleted. */
    long total() {
        return total;
    }

    /** Returns the highest total so far. */
    long peak() {
        return peak;
    }

    @Override
    public void onReadAddRecord(RecordInfo record) {
        onReadDeleteRecord(record.id); // An interrupted compaction leaves two copies of a record.
        if (weights.size() < trackedMax) {
            weights.put(record.id, Long.valueOf(0));
        }
        add(record);
    }

    @Override
    public void onReadUpdateRecord(RecordInfo record) {
        if (weights.containsKey(record.id)) {
            add(record);
        }
    }

    private void add(RecordInfo record) {
        var added = weight.applyAsLong(record);
        var known = weights.get(record.id);
        if (known != null) {
            weights.put(record.id, Long.valueOf(known + added));
        }
        total += added;
        peak = Math.max(peak, total);
    }

    @Override
    public void onReadDeleteRecord(long id) {
        var known = weights.remove(id);
        if (known != null) {
            total -= known;
        }
    }

    @Override
    public void onReadAddRecordTX(long transaction, RecordInfo record) {
        onReadAddRecord(record);
        if (weights.containsKey(record.id)) {
            uncommitted.computeIfAbsent(transaction, id -> new ArrayList<>()).add(record.id);
        }
    }

    @Override
    public void onReadUpdateRecordTX(long transaction, RecordInfo record) {
        onReadUpdateRecord(record);
    }

    @Override
    public void onReadDeleteRecordTX(long transaction, RecordInfo record) {
        onReadDeleteRecord(record.id);
    }

    @Override
    public void onReadCommitRecord(long transaction, int records) {
        uncommitted.remove(transaction);
    }

    @Override
    public void onReadRollbackRecord(long transaction) {
        var added = uncommitted.remove(transaction);
        if (added != null) {
            added.forEach(this::onReadDeleteRecord);
        }
    }
}
