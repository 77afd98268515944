/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.gate;

import java.util.List;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalRecordIds;
import org.apache.activemq.artemis.core.persistence.impl.journal.codec.ScheduledDeliveryEncoding;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists the queue position that a delayed message takes when it becomes due. It uses Artemis' own journal records,
 * relying on a queue being loaded in the order in which its messages were added.
 *
 * <p>Nothing waits for these records. If a crash loses one, nothing durable was written after it, so its message is
 * loaded into the same position.
 */
public final class QueuePositionJournal {
    private static final Logger LOG = LoggerFactory.getLogger(QueuePositionJournal.class);

    private final Queue queue;
    private final StorageManager storage;

    public QueuePositionJournal(Queue queue, StorageManager storage) {
        this.queue = queue;
        this.storage = storage;
    }

    /** Records that these messages are now at the end of the queue, in this order. */
    @SuppressWarnings("try") // The lock is held but not otherwise referenced.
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
            storeDue(ref); // Compaction moves the scheduled delivery record after the records written above.
        }
    }

    /** Records that a message was already due when it arrived, so it keeps its position. */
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

    /** Clears the stored delivery time of a message that is no longer delayed. */
    @SuppressWarnings("try") // The lock is held but not otherwise referenced.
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
