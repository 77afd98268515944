/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * The journal records with the packet ids of one session's QoS 1 messages. The messages that are sent together share a record,
 * which is deleted after the last of them. The newest record stays, so that the next leader continues after its ids, for which
 * a client that has received a message twice may still send a PUBACK. The class is not thread-safe.
 */
final class SharedPacketRecords {
    private final MqttSessionJournal journal;
    private final List<Entry> unused = new ArrayList<>(0);
    private @Nullable Entry newest;

    SharedPacketRecords(MqttSessionJournal journal) {
        this.journal = journal;
    }

    /** Registers the newest record, which each of its packets must {@link #release}. */
    Entry add(long recordId, int packets) {
        if (newest != null && newest.packets == 0) {
            unused.add(newest);
        }
        newest = new Entry(recordId, packets);
        return newest;
    }

    void release(@Nullable Entry record) {
        if (record != null && --record.packets == 0 && !record.equals(newest)) {
            unused.add(record);
        }
    }

    void deleteUnused(Transaction tx) throws Exception {
        while (!unused.isEmpty()) {
            journal.delete(tx, unused.removeLast().recordId);
        }
    }

    /** Deletes the newest record too. All packets must have been released. */
    void clear(Transaction tx) throws Exception {
        add(MqttSessionJournal.NO_RECORD, 0);
        deleteUnused(tx);
    }

    static final class Entry {
        private final long recordId;
        private int packets;

        private Entry(long recordId, int packets) {
            this.recordId = recordId;
            this.packets = packets;
        }
    }
}
