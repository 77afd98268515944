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
 * The messages that a consumer or an open transaction had when their queue was cleared. They are deleted at once, durably; whoever
 * has one may still acknowledge it, and when it is given back, it is gone.
 */
final class ClearedMessages {
    private static final Logger LOG = LoggerFactory.getLogger(ClearedMessages.class);
    private static final long NO_RECORD = -1;

    private final GateQueue queue;
    private final StorageManager storage;

    /** Up to this place in the order of the queue all messages are deleted. */
    private volatile long last;

    /** Those that somebody still has, and the record by which one on a page is deleted until its page is told. */
    private final IdentityHashMap<MessageReference, Long> held = new IdentityHashMap<>();

    private final Set<MessageReference> endedMeanwhile = Collections.newSetFromMap(new IdentityHashMap<>());
    private int searches;
    private volatile int count;

    ClearedMessages(GateQueue queue, StorageManager storage) {
        this.queue = queue;
        this.storage = storage;
    }

    /** All that is or was in the queue now. */
    void add() {
        synchronized (queue) {
            var next = new MessageReferenceImpl();
            queue.reloadSequence(next);
            last = next.getSequence();
        }
    }

    /** Whether the message was in the queue when that was cleared. */
    boolean contains(MessageReference ref) {
        var place = ref.getSequence(); // none yet while it is being delivered directly
        return place <= last && place > 0;
    }

    /** Whether the message was cleared before the engine started, by which a branch has it that was prepared before. */
    boolean containedBeforeStart(MessageReference ref) {
        return ref instanceof QueryPagedReferenceImpl paged
                && queue.getPageSubscription().isAcked(paged.getPagedMessage());
    }

    /** To be called before one looks who has messages: from now on it is noted who has one no more. */
    synchronized void beginSearch() {
        searches++;
    }

    synchronized void endSearch() {
        searches--;
        if (searches == 0) {
            endedMeanwhile.clear();
        }
    }

    /** Deletes those of these messages that are cleared, though somebody has them; answers how many. */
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

    /** Twice in the journal if it is acknowledged later, which does no harm; the engine needs to hear it from who has the message. */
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

    /** Nobody has the message any more, and the engine has deleted it. */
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

    /** How many of the messages in delivery are none of the queue any more. */
    int count(int delivering) {
        return Math.min(count, delivering);
    }
}
