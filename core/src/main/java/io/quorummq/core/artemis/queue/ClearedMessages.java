/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.paging.cursor.QueryPagedReferenceImpl;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.MessageReferenceImpl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the messages that a consumer or an open transaction held when their queue was cleared. These messages are
 * deleted durably at once. The holder may still acknowledge such a message; if the holder releases it instead, it is
 * discarded.
 */
final class ClearedMessages {
    private static final Logger LOG = LoggerFactory.getLogger(ClearedMessages.class);
    private static final long NO_RECORD = -1;

    private final GateQueue queue;
    private final StorageManager storage;

    /** All messages up to and including this sequence number of the queue are deleted. */
    private volatile long last;

    /**
     * The cleared messages that are still held. A paged message maps to the ID of the journal record that marks it as
     * deleted until the acknowledgement reaches its page.
     */
    private final IdentityHashMap<MessageReference, Long> held = new IdentityHashMap<>();

    private final Set<MessageReference> endedMeanwhile = Collections.newSetFromMap(new IdentityHashMap<>());
    private int searches;
    private volatile int count;

    ClearedMessages(GateQueue queue, StorageManager storage) {
        this.queue = queue;
        this.storage = storage;
    }

    /** Marks every message that has entered the queue so far as cleared. */
    void markAllCleared() {
        synchronized (queue) {
            var next = new MessageReferenceImpl();
            queue.reloadSequence(next);
            last = next.getSequence();
        }
    }

    /** Returns whether the message was in the queue when the queue was cleared. */
    boolean contains(MessageReference ref) {
        var place = ref.getSequence(); // A message has no sequence number yet while it is being delivered directly.
        return place <= last && place > 0;
    }

    /**
     * Returns whether the message was cleared before the engine started. An XA branch that was prepared before the
     * start can still hold such a message.
     */
    boolean containedBeforeStart(MessageReference ref) {
        return ref instanceof QueryPagedReferenceImpl paged
                && queue.getPageSubscription().isAcked(paged.getPagedMessage());
    }

    /**
     * Starts recording which cleared messages are no longer held. Must be called before collecting the messages that
     * consumers and transactions hold.
     */
    synchronized void beginSearch() {
        searches++;
    }

    synchronized void endSearch() {
        searches--;
        if (searches == 0) {
            endedMeanwhile.clear();
        }
    }

    /**
     * Deletes those of the given messages that are cleared, although they are still held, and returns how many were
     * deleted.
     */
    synchronized int delete(Collection<MessageReference> received) throws Exception {
        var before = held.size();
        for (var ref : received) {
            if (contains(ref) && !endedMeanwhile.contains(ref) && !held.containsKey(ref)) {
                held.put(ref, store(ref));
            }
        }
        count = held.size();
        return count - before;
    }

    /**
     * Stores the deletion of a held message. If the message is acknowledged later, the journal contains the deletion
     * twice. That is harmless, and Artemis still needs the acknowledgement from the holder.
     */
    private long store(MessageReference ref) throws Exception {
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
    void ended(MessageReference ref) {
        if (contains(ref)) {
            end(ref);
        }
    }

    private synchronized void end(MessageReference ref) {
        var record = held.remove(ref);
        count = held.size();
        if (record == null) {
            if (searches > 0) {
                endedMeanwhile.add(ref);
            }
        } else if (record != NO_RECORD) {
            try {
                storage.deleteCursorAcknowledge(record);
            } catch (Exception e) {
                LOG.warn(
                        "Queue {}: failed to delete journal record {} of a cleared message",
                        queue.getName(),
                        record,
                        e);
            }
        }
    }

    /** Returns how many of the messages in delivery no longer belong to the queue because it was cleared. */
    int count(int delivering) {
        return Math.min(count, delivering);
    }
}
