/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalRecordIds;
import org.apache.activemq.artemis.utils.collections.SparseArrayLinkedList;
import org.junit.jupiter.api.Test;

/** Tests that the memory needed to load a journal depends on its live records, not on deleted or rolled-back ones. */
final class JournalLoadingTest {
    private static final long MESSAGE_BYTES = JournalFootprint.heapBytes(message(0));

    @Test
    void estimateExcludesDeletedAndRolledBackRecords() {
        var footprint = new JournalFootprint(JournalFootprint::heapBytes, 1 << 20);

        footprint.onReadAddRecordTX(1, message(1));
        footprint.onReadCommitRecord(1, 1);
        for (var id = 10; id < 100; id += 2) {
            footprint.onReadAddRecord(message(id));
            footprint.onReadDeleteRecord(id);
            footprint.onReadAddRecordTX(id, message(id + 1));
            footprint.onReadRollbackRecord(id);
        }

        assertThat(footprint.total()).isEqualTo(MESSAGE_BYTES);
        assertThat(footprint.peak()).isEqualTo(2 * MESSAGE_BYTES);
    }

    @Test
    void deletedRecordsAreDroppedWhileJournalIsRead() {
        var records = new SparseArrayLinkedList<RecordInfo>();
        var loader = new PruningJournalLoader(records, new ArrayList<>(), null, 3 * MESSAGE_BYTES);

        loader.addRecord(message(1));
        for (var id = 10; id < 100; id++) {
            loader.addRecord(message(id));
            loader.deleteRecord(id);
            assertThat(records.size()).isLessThanOrEqualTo(5);
        }
        loader.updateRecord(message(10)); // This updates a record that was dropped long ago.
        loader.prune();

        var left = new ArrayList<Long>();
        records.clear(record -> left.add(record.id));
        assertThat(left).containsExactly(1L);
    }

    private static RecordInfo message(long id) {
        return new RecordInfo(id, JournalRecordIds.ADD_MESSAGE_PROTOCOL, new byte[1000], false, false, (short) 0);
    }
}
