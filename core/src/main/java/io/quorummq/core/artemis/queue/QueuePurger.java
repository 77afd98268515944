/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.feature.delay.DelayEngine;
import io.quorummq.core.artemis.storage.commit.XaBranchTracker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.activemq.artemis.api.core.ActiveMQShutdownException;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.RefsOperation;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionPropertyIndexes;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a queue's messages in every state and location. Artemis' own deletion covers only the messages that wait in
 * memory or on pages.
 */
final class QueuePurger {
    private static final Logger LOG = LoggerFactory.getLogger(QueuePurger.class);

    /** The approximate number of newly arrived messages that Artemis examines in one deletion pass. */
    private static final int ARRIVED_MAX = 1000;

    private static final int ROUNDS_MAX = 1000;

    private final GateQueue queue;
    private final StorageManager storage;
    private final DelayEngine delays;
    private final ClearWatermark clearing;
    private final ClearedMessages cleared;
    private final XaBranchTracker branches;

    /** Artemis' own deletion of the messages that match a filter. */
    interface Deletion {
        int of(Filter matching) throws Exception;
    }

    QueuePurger(
            GateQueue queue,
            StorageManager storage,
            DelayEngine delays,
            ClearWatermark clearing,
            ClearedMessages cleared,
            XaBranchTracker branches) {
        this.queue = queue;
        this.storage = storage;
        this.delays = delays;
        this.clearing = clearing;
        this.cleared = cleared;
        this.branches = branches;
    }

    /**
     * Deletes the matching messages that are not in delivery or, without a filter, all messages of the queue.
     *
     * @param waiting deletes the messages that Artemis can see and returns their number
     * @return the number of deleted messages
     */
    int delete(@Nullable Filter filter, AckReason reason, Deletion waiting) throws Exception {
        if (filter == null) {
            cleared.markAllCleared(); // Prevents messages that are released in the meantime from being moved to a
            // bucket.
        }
        // Buckets come first, because messages that become due in the meantime move from their bucket into the queue.
        var count = filter == null ? clearBuckets() : deleteInBuckets(filter);
        // Hidden messages are deleted twice, because more may become hidden while pages are read.
        count += deleteHidden(filter, reason);
        count += deleteWaiting(() -> waiting.of(new ThrottlingDeletionFilter(queue, storage, filter)));
        if (filter == null) {
            count += delete(takeRest(), reason);
        }
        count += deleteHidden(filter, reason);
        if (filter == null && !queue.isClosed()) {
            count += deleteReceived();
        }
        return count;
    }

    private static int deleteWaiting(Callable<Integer> waiting) throws Exception {
        var count = 0;
        var rounds = 0;
        int deleted;
        do {
            deleted = waiting.call();
            count += deleted;
            rounds++;
        } while (deleted >= ARRIVED_MAX && rounds < ROUNDS_MAX);
        return count;
    }

    private int deleteInBuckets(Filter filter) throws Exception {
        var deleted = delays.delete(queue, (message, firstId) -> filter.match(message), Long.MAX_VALUE);
        return Math.toIntExact(deleted.get());
    }

    private int clearBuckets() throws Exception {
        var count = delays.count(queue.getID());
        if (!queue.isClosed()) { // If the queue is being deleted, its delayed messages have no destination anyway.
            clearing.clear();
            if (count > 0) {
                delays.awaitMoves();
            }
            delays.forget(queue.getID());
        }
        return Math.toIntExact(Math.min(count, Integer.MAX_VALUE));
    }

    /** Takes the messages that returned to the queue in the meantime. No cleared message can return after this call. */
    private List<MessageReference> takeRest() {
        synchronized (queue) {
            cleared.markAllCleared();
            return queue.take(ref -> true, Integer.MAX_VALUE, true);
        }
    }

    private int deleteHidden(@Nullable Filter filter, AckReason reason) throws Exception {
        return delete(queue.table().takeAll(ref -> filter == null || filter.match(ref.getMessage())), reason);
    }

    private int delete(Collection<MessageReference> taken, AckReason reason) throws Exception {
        if (!taken.isEmpty()) {
            var tx = new TransactionImpl(storage);
            for (var ref : taken) {
                queue.acknowledge(tx, ref, reason, null, false);
            }
            tx.commit();
        }
        return taken.size();
    }

    /** Deletes the message with the given ID if it is currently hidden, and returns whether it was. */
    boolean deleteHiddenMessage(long id) throws Exception {
        var keptBack = queue.table().takeMessage(id);
        if (keptBack.isPresent()) {
            queue.acknowledge(null, keptBack.get(), AckReason.KILLED, null, false);
        }
        return keptBack.isPresent();
    }

    /** Deletes a message that was just leased, if the queue was cleared while the message was being taken from it. */
    void deleteLeasedIfCleared(MessageReference ref) {
        if (cleared.contains(ref)) {
            queue.table().takeMessage(ref.getMessageID()).ifPresent(leased -> deleteIfCleared(leased, false));
        }
    }

    /**
     * Deletes a message that is returning to the queue if it was in the queue when the queue was cleared. Returns
     * whether that was the case.
     */
    boolean deleteIfCleared(MessageReference ref, boolean delivering) {
        if (!cleared.contains(ref) && !cleared.containedBeforeStart(ref)) {
            return false;
        }
        try {
            if (!isDeletedWithItsPage(ref)) {
                queue.acknowledge(null, ref, AckReason.KILLED, null, delivering);
            } else if (delivering) {
                queue.decDelivering(ref);
            }
        } catch (ActiveMQShutdownException closing) {
            LOG.debug(
                    "Queue {}: the broker is shutting down; cleared message {} will be deleted at the next" + " start",
                    queue.getName(),
                    ref.getMessageID());
        } catch (Exception e) {
            LOG.error("Queue {}: failed to delete cleared message {}", queue.getName(), ref.getMessageID(), e);
        }
        return true;
    }

    private boolean isDeletedWithItsPage(MessageReference ref) {
        return ref.isPaged() && (queue.isClosed() || cleared.containedBeforeStart(ref));
    }

    /**
     * Deletes the cleared messages that consumers and open transactions hold. Consumers are checked first, because
     * messages move from consumers to transactions and could otherwise be missed.
     */
    private int deleteReceived() throws Exception {
        cleared.beginSearch();
        try {
            var received = new ArrayList<MessageReference>();
            queue.getDeliveringMessages().values().forEach(received::addAll);
            branches.undecided().forEach(tx -> received.addAll(acknowledgedIn(tx)));
            return cleared.delete(received);
        } finally {
            cleared.endSearch();
        }
    }

    private List<MessageReference> acknowledgedIn(Transaction tx) {
        synchronized (tx) { // Artemis also synchronizes on the transaction.
            return tx.getProperty(TransactionPropertyIndexes.REFS_OPERATION) instanceof RefsOperation acknowledged
                    ? acknowledged.getRelatedMessageReferences().stream()
                            .filter(ref -> ref.getQueue().getID().equals(queue.getID()))
                            .toList()
                    : List.of();
        }
    }
}
