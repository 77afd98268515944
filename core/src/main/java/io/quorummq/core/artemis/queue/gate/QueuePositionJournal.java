/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.gate;

import io.quorummq.core.artemis.storage.StorageOperation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalRecordIds;
import org.apache.activemq.artemis.core.persistence.impl.journal.codec.ScheduledDeliveryEncoding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists the queue position that a delayed message takes when it becomes due. It uses Artemis' own journal records,
 * relying on a queue being loaded in the order in which its messages were added.
 *
 * <p>Only the deliveries of a message wait for its record. The next leader thus knows that a message without one has never
 * been delivered, and can give it a new ID in a bucket without losing its redelivered flag. If a crash loses a record,
 * nothing durable was written after it, so its message is loaded into the same position.
 */
public final class QueuePositionJournal {
    private static final Logger LOG = LoggerFactory.getLogger(QueuePositionJournal.class);

    private final Queue queue;
    private final ActiveMQServer server;
    private final StorageManager storage;
    private final BiConsumer<List<MessageReference>, CompletableFuture<?>> holdUntil;

    /**
     * Creates the journal of a queue.
     *
     * @param holdUntil holds back the deliveries of messages until a write has ended
     */
    public QueuePositionJournal(
            Queue queue, ActiveMQServer server, BiConsumer<List<MessageReference>, CompletableFuture<?>> holdUntil) {
        this.queue = queue;
        this.server = server;
        this.storage = server.getStorageManager();
        this.holdUntil = holdUntil;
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
        storeDue(stored); // Compaction moves the scheduled delivery record after the records written above.
    }

    /** Records that a message was already due when it arrived, so it keeps its position. */
    void arrivedLate(MessageReference ref) {
        try {
            if (isStored(ref)) {
                storeDue(List.of(ref));
            }
        } catch (Exception e) {
            LOG.warn(
                    "Queue {}: failed to store the position of delayed message {}; after a failover it may be"
                            + " delivered later",
                    queue.getName(),
                    ref.getMessageID(),
                    e);
        }
    }

    /** Clears the stored delivery time of messages that are no longer delayed. */
    @SuppressWarnings("try") // The lock is held but not otherwise referenced.
    private void storeDue(List<MessageReference> refs) throws Exception {
        try (var operation = new StorageOperation(server)) {
            try (var lock = storage.closeableReadLock()) {
                for (var ref : refs) {
                    storage.getMessageJournal()
                            .tryAppendUpdateRecord(
                                    ref.getMessageID(),
                                    JournalRecordIds.SET_SCHEDULED_DELIVERY_TIME,
                                    new ScheduledDeliveryEncoding(0, queue.getID()),
                                    true,
                                    true,
                                    (_, _) -> {},
                                    operation.completion());
                }
            }
            holdUntil.accept(refs, operation.whenDurable(true));
        }
    }

    private boolean isStored(MessageReference ref) {
        return queue.isDurable() && ref.isDurable() && !ref.isPaged();
    }
}
