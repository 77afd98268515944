/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.artemis.extension.KeyValueRecords.Label;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.artemis.security.xa.XaBranchTracker;
import io.quorummq.core.queue.MessageEnd;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.ActiveMQShutdownException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.paging.cursor.QueryPagedReferenceImpl;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.MessageReferenceImpl;
import org.apache.activemq.artemis.core.server.impl.RefsOperation;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.core.transaction.TransactionPropertyIndexes;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a queue's messages in every state and location. Artemis' own deletion covers only the messages that wait in
 * memory or on pages, and this class adds the hidden ones. Clearing a queue also has to cover two kinds of messages
 * that cannot be taken from it:
 *
 * <ul>
 *   <li>Delayed messages share buckets with those of other queues, so clearing does not search for them. It stores a
 *       watermark instead, and a message whose original storage ID is below the watermark is deleted whenever it is
 *       encountered.
 *   <li>Messages that a consumer or an open transaction holds are deleted durably at once. The holder may still
 *       acknowledge such a message; if the holder releases it instead, it is discarded.
 * </ul>
 */
final class QueuePurger {
    private static final Logger LOG = LoggerFactory.getLogger(QueuePurger.class);

    /** The approximate number of newly arrived messages that Artemis examines in one deletion pass. */
    private static final int ARRIVED_MAX = 1000;

    private static final int ROUNDS_MAX = 1000;
    private static final long NOT_LOADED = -1;
    private static final long NO_RECORD = -1;

    private final GateQueue queue;
    private final StorageManager storage;
    private final DelayEngine delays;
    private final XaBranchTracker branches;
    private final KeyValueRecords watermarks;
    private volatile long watermark = NOT_LOADED;

    /** All messages up to and including this sequence number of the queue are deleted. */
    private volatile long lastClearedSequence;

    /**
     * The cleared messages that are still held. A paged message maps to the ID of the journal record that marks it as
     * deleted until the acknowledgement reaches its page.
     */
    private final IdentityHashMap<MessageReference, Long> held = new IdentityHashMap<>(1);

    private final Set<MessageReference> endedMeanwhile = Collections.newSetFromMap(new IdentityHashMap<>(1));
    private int searches;
    private volatile int heldCount;

    /** Artemis' own deletion of the messages that match a filter. */
    interface Deletion {
        int of(Filter matching) throws Exception;
    }

    QueuePurger(
            GateQueue queue,
            StorageManager storage,
            DelayEngine delays,
            XaBranchTracker branches,
            UnreadableItems unreadable) {
        this.queue = queue;
        this.storage = storage;
        this.delays = delays;
        this.branches = branches;
        this.watermarks = new KeyValueRecords("quorummq.cleared", () -> storage, unreadable);
    }

    /**
     * Deletes the matching messages that are not in delivery or, without a filter, all messages of the queue.
     *
     * @param waiting deletes the messages that Artemis can see and returns their number
     * @return the number of deleted messages
     */
    int delete(@Nullable Filter filter, AckReason reason, Deletion waiting) throws Exception {
        return RemovalReasons.during(MessageEnd.PURGED, () -> deleteEverywhere(filter, reason, waiting));
    }

    private int deleteEverywhere(@Nullable Filter filter, AckReason reason, Deletion waiting) throws Exception {
        if (filter == null) {
            // Prevents messages that are released in the meantime from being moved to a bucket.
            markAllCleared();
        }
        // Buckets come first, because messages that become due in the meantime move from their bucket into the queue.
        var count = filter == null ? clearBuckets() : deleteInBuckets(filter);
        // Hidden messages are deleted twice, because more may become hidden while pages are read.
        count += deleteHidden(filter, reason);
        count += deleteWaiting(() -> waiting.of(new ThrottlingDeletionFilter(queue, storage, filter)));
        if (filter == null) {
            count += delete(takeRest(), reason) + queue.quarantine().discardAll();
        }
        count += deleteHidden(filter, reason);
        if (filter == null && !queue.isClosed()) {
            count += deleteReceived();
            queue.groups().finishInFlight(this::isCleared);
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
            raiseWatermark();
            if (count > 0) {
                delays.awaitMoves();
            }
            queue.ledger().left(MessageEnd.PURGED, delays.forget(queue.getID()), null);
        }
        return Math.toIntExact(Math.min(count, Integer.MAX_VALUE));
    }

    /** Marks all messages stored so far as deleted. The change is durable when this method returns. */
    private void raiseWatermark() throws Exception {
        var next = storage.generateID();
        watermarks.store(watermarkKey(), Long.toString(next));
        watermark = next;
    }

    /** Returns the storage ID below which the queue was cleared, or 0 if it never was or that ID is unreadable. */
    long watermark() {
        if (watermark == NOT_LOADED) {
            var label = new Label(queue.getName().toString(), "purge-mark");
            watermark = watermarks
                    .find(watermarkKey(), label, Long::valueOf, () -> 0L)
                    .orElse(0L);
        }
        return watermark;
    }

    /** Deletes the stored watermark when the queue is deleted. */
    void deleteWatermark() throws Exception {
        if (watermarks.contains(watermarkKey())) {
            watermarks.delete(watermarkKey());
        }
    }

    private String watermarkKey() {
        return Long.toString(queue.getID());
    }

    /** Takes the messages that returned to the queue in the meantime. No cleared message can return after this call. */
    private List<MessageReference> takeRest() {
        synchronized (queue) {
            markAllCleared();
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

    /** Deletes the matching delayed messages in memory. Artemis applies a mirror's acknowledgements to paged ones. */
    void deleteDelayed(Predicate<Message> matching) throws Exception {
        var taken = queue.table()
                .takeAll(
                        ref -> ref.getScheduledDeliveryTime() > 0 && !ref.isPaged() && matching.test(ref.getMessage()));
        RemovalReasons.during(MessageEnd.REMOVED_AT_SOURCE, () -> delete(taken, AckReason.KILLED));
    }

    /** Deletes a message that has become due if the source of a mirror has removed it, and returns whether it did. */
    boolean deleteIfRemovedAtSource(MessageReference ref) throws Exception {
        var isRemoved = !ref.isPaged() && delays.mirroredAcks().contains(queue.getID(), ref.getMessage());
        if (isRemoved) {
            RemovalReasons.state(ref, MessageEnd.REMOVED_AT_SOURCE);
            queue.acknowledge(null, ref, AckReason.KILLED, null, false);
        }
        return isRemoved;
    }

    /** Deletes the message with the given ID if it is currently hidden, and returns whether it was. */
    boolean deleteHiddenMessage(long id) throws Exception {
        var hidden = queue.table().takeMessage(id);
        if (hidden.isPresent()) {
            RemovalReasons.state(hidden.get(), MessageEnd.PURGED);
            queue.acknowledge(null, hidden.get(), AckReason.KILLED, null, false);
        }
        return hidden.isPresent();
    }

    /** Deletes a message that was just leased, if the queue was cleared while the message was being taken from it. */
    void deleteLeasedIfCleared(MessageReference ref) {
        if (isCleared(ref)) {
            queue.table().takeMessage(ref.getMessageID()).ifPresent(leased -> deleteIfCleared(leased, false));
        }
    }

    /**
     * Deletes a message that is returning to the queue if it was in the queue when the queue was cleared. Returns
     * whether that was the case.
     */
    boolean deleteIfCleared(MessageReference ref, boolean delivering) {
        if (!isCleared(ref) && !wasClearedBeforeStart(ref)) {
            return false;
        }
        try {
            if (!isDeletedWithItsPage(ref)) {
                RemovalReasons.state(ref, MessageEnd.PURGED);
                queue.acknowledge(null, ref, AckReason.KILLED, null, delivering);
            } else {
                if (queue.isClosed()) {
                    queue.ledger().left(MessageEnd.QUEUE_DELETED, 1, null);
                }
                queue.groups().finish(ref);
                if (delivering) {
                    queue.decDelivering(ref);
                }
            }
        } catch (ActiveMQShutdownException closing) {
            LOG.debug(
                    "Queue {}: the broker is shutting down; cleared message {} will be deleted at the next" + " start",
                    queue.getName(),
                    ref.getMessageID());
        } catch (Exception e) {
            LOG.error(
                    "Queue {}: failed to delete cleared message {}."
                            + " It may reappear in the queue after a failover or restart.",
                    queue.getName(),
                    ref.getMessageID(),
                    e);
        }
        return true;
    }

    private boolean isDeletedWithItsPage(MessageReference ref) {
        return ref.isPaged() && (queue.isClosed() || wasClearedBeforeStart(ref));
    }

    /** Marks every message that has entered the queue so far as cleared. */
    private void markAllCleared() {
        synchronized (queue) {
            var next = new MessageReferenceImpl();
            queue.reloadSequence(next);
            lastClearedSequence = next.getSequence();
        }
    }

    /** Returns whether the message was in the queue when the queue was cleared. */
    boolean isCleared(MessageReference ref) {
        var place = ref.getSequence(); // A message has no sequence number yet while it is being delivered directly.
        // A message that has entered at the front has a negative one.
        return place < 0 ? ref.getMessageID() < watermark() : place > 0 && place <= lastClearedSequence;
    }

    /**
     * Returns whether the message was cleared before the engine started. An XA branch that was prepared before the
     * start can still hold such a message.
     */
    private boolean wasClearedBeforeStart(MessageReference ref) {
        return ref instanceof QueryPagedReferenceImpl paged
                && queue.getPageSubscription().isAcked(paged.getPagedMessage());
    }

    /**
     * Counts the acknowledgement of a branch that was prepared before the start. If the message was cleared since, the
     * pages no longer count it, and the commit must not subtract it again.
     */
    void countAtCommit(Transaction prepared, MessageReference ref) {
        prepared.addOperation(new TransactionOperationAbstract() {
            private boolean wasCleared;

            @Override
            public void beforeCommit(Transaction tx) throws Exception {
                if (!wasCleared && watermark() > 0 && wasClearedBeforeStart(ref)) {
                    wasCleared = true;
                    queue.getPageSubscription().getCounter().increment(tx, 1, 0);
                }
            }

            @Override
            public void afterCommit(Transaction tx) {
                if (!wasCleared) {
                    queue.ledger().left(MessageEnd.ACKNOWLEDGED, 1, null);
                }
            }
        });
    }

    /** Deletes the cleared messages that consumers and open transactions hold. */
    private int deleteReceived() throws Exception {
        beginSearch();
        try {
            return deleteHeld(heldByClients());
        } finally {
            endSearch();
        }
    }

    /** Returns the messages that consumers and open transactions hold, except those that have been cleared. */
    List<MessageReference> heldAndNotCleared() {
        return heldByClients().stream()
                .filter(ref -> !isCleared(ref) && !wasClearedBeforeStart(ref))
                .toList();
    }

    /**
     * Returns the messages that consumers and open transactions hold. Consumers are checked first, because messages
     * move from consumers to transactions and could otherwise be missed.
     */
    private List<MessageReference> heldByClients() {
        var received = new ArrayList<MessageReference>();
        queue.getDeliveringMessages().values().forEach(received::addAll);
        branches.undecided().forEach(tx -> received.addAll(acknowledgedIn(tx)));
        return received;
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

    /**
     * Starts recording which cleared messages are no longer held. Must be called before collecting the messages that
     * consumers and transactions hold.
     */
    private synchronized void beginSearch() {
        searches++;
    }

    private synchronized void endSearch() {
        searches--;
        if (searches == 0) {
            endedMeanwhile.clear();
        }
    }

    /**
     * Deletes those of the given messages that are cleared, although they are still held, and returns how many were
     * deleted.
     */
    private synchronized int deleteHeld(Collection<MessageReference> received) throws Exception {
        var before = held.size();
        for (var ref : received) {
            if (isCleared(ref) && !endedMeanwhile.contains(ref) && !held.containsKey(ref)) {
                held.put(ref, storeDeletion(ref));
            }
        }
        heldCount = held.size();
        return heldCount - before;
    }

    /**
     * Stores the deletion of a held message. If the message is acknowledged later, the journal contains the deletion
     * twice. That is harmless, and Artemis still needs the acknowledgement from the holder.
     */
    private long storeDeletion(MessageReference ref) throws Exception {
        var lease = queue.table().lease(ref.getMessageID());
        if (lease.isPresent()) {
            queue.leases().end(null, lease.get());
        }
        if (!ref.isDurable() || !queue.isDurable()) {
            return NO_RECORD;
        }
        if (ref instanceof PagedReference paged) {
            var position = paged.getPagedMessage().newPositionObject();
            storage.storeCursorAcknowledge(queue.getPageSubscription().getId(), position);
            return position.getRecordID();
        }
        storage.storeAcknowledge(queue.getID(), ref.getMessageID());
        return NO_RECORD;
    }

    /** Records that the message is no longer held and that the engine has deleted it. */
    void acknowledged(MessageReference ref) {
        if (isCleared(ref)) {
            endHold(ref);
        }
    }

    private synchronized void endHold(MessageReference ref) {
        var record = held.remove(ref);
        heldCount = held.size();
        if (record == null) {
            if (searches > 0) {
                endedMeanwhile.add(ref);
            }
        } else if (record != NO_RECORD) {
            try {
                storage.deleteCursorAcknowledge(record);
            } catch (Exception e) {
                LOG.warn(
                        "Queue {}: failed to delete journal record {} of a cleared message."
                                + " The message stays deleted; only the obsolete record remains in the journal.",
                        queue.getName(),
                        record,
                        e);
            }
        }
    }

    /** Returns how many of the messages in delivery no longer belong to the queue because it was cleared. */
    int heldCount(int delivering) {
        return Math.min(heldCount, delivering);
    }
}
