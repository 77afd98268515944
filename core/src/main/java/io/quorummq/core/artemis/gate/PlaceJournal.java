/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gate;

import java.util.List;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalRecordIds;
import org.apache.activemq.artemis.core.persistence.impl.journal.codec.ScheduledDeliveryEncoding;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The places that delayed messages took when they were due, in Artemis' own records: a queue is loaded in the order in which its
 * messages were added to it. Nobody waits for these records. One that a crash takes along was followed by nothing that is
 * durable, and so its message is loaded into the same place.
 */
public final class PlaceJournal {
    private static final Logger LOG = LoggerFactory.getLogger(PlaceJournal.class);

    private final Queue queue;
    private final StorageManager storage;

    public PlaceJournal(Queue queue, StorageManager storage) {
        this.queue = queue;
        this.storage = storage;
    }

    /** These messages are behind all others now, in this order. */
    @SuppressWarnings("try") // the lock is only held
    public void storeLast(List<MessageReference> messages) throws Exception {
        var stored = messages.stream().filter(this::isStored).toList();
        if (stored.isEmpty()) {
            return;
        }
        try (var lock = storage.closeableReadLock()) {
            var removedAndAdded = storage.generateID();
            for (var ref : stored) {
                storage.storeAcknowledgeTransactional(removedAndAdded, queue.getID(), ref.getMessageID());
                storage.storeReferenceTransactional(removedAndAdded, queue.getID(), ref.getMessageID());
            }
            storage.getMessageJournal().appendCommitRecord(removedAndAdded, false);
        }
        for (var ref : stored) {
            storeDue(ref); // compaction moves the record of a delay behind those above
        }
    }

    /** The message came when its time had passed: it has its place. */
    void arrivedLate(MessageReference ref) {
        try {
            storeDue(ref);
        } catch (Exception e) {
            LOG.warn(
                    "Queue {}: failed to store the position of delayed message {}; after a failover it may be"
                            + " delivered later",
                    queue.getName(),
                    ref.getMessageID(),
                    e);
        }
    }

    /** The message waits no longer. */
    @SuppressWarnings("try") // the lock is only held
    private void storeDue(MessageReference ref) throws Exception {
        if (!isStored(ref)) {
            return;
        }
        try (var lock = storage.closeableReadLock()) {
            storage.getMessageJournal()
                    .tryAppendUpdateRecord(
                            ref.getMessageID(),
                            JournalRecordIds.SET_SCHEDULED_DELIVERY_TIME,
                            new ScheduledDeliveryEncoding(0, queue.getID()),
                            (id, found) -> {},
                            false,
                            true);
        }
    }

    private boolean isStored(MessageReference ref) {
        return queue.isDurable() && ref.isDurable() && !ref.isPaged();
    }
}
