/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.delay.DelayEngine;
import io.quorummq.core.artemis.gate.PlaceJournal;
import io.quorummq.core.artemis.message.MessageMapper;
import io.quorummq.core.visibility.Lease;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives back to a queue what may be seen from now on. A message that its sender delayed takes its place behind all that waits,
 * in memory, on pages and for the next engine that loads the queue; one whose lease or redelivery delay has ended has its old one.
 */
public final class DueMessages {
    private static final Logger LOG = LoggerFactory.getLogger(DueMessages.class);
    private static final int MESSAGES_MAX = 1000;

    private final GateQueue queue;
    private final EngineContext context;
    private final DelayEngine delays;
    private final PlaceJournal journal;
    private Set<Long> unplaced = Set.of();

    DueMessages(GateQueue queue, EngineContext context, DelayEngine delays, PlaceJournal journal) {
        this.queue = queue;
        this.context = context;
        this.delays = delays;
        this.journal = journal;
    }

    /** Unless a message's age or count sends it elsewhere; some at a time, so that the queue moves on in between. */
    void release() {
        if (!context.isServing()) {
            return; // counts and rules are still being loaded
        }
        var returned = new ArrayList<MessageReference>();
        var arrived = new ArrayList<MessageReference>();
        var now = context.now();
        for (var ref : queue.table().due(now, MESSAGES_MAX)) {
            var due = ref.getScheduledDeliveryTime();
            var isNew = due > 0 && due == MessageMapper.dueMillis(ref.getMessage());
            traceEndOfLease(ref);
            ref.setScheduledDeliveryTime(0);
            if (queue.removals().left(ref) || (isNew && wentBehindPages(ref, due))) {
                continue;
            }
            (isNew ? arrived : returned).add(ref);
            if (due > 0) {
                delays.meter().delivered(now - due);
            }
        }
        giveBack(returned);
        append(arrived);
        queue.gate().ring();
    }

    /** Releases some messages, on the queue's own thread; answers whether any was due by this time. */
    public boolean releaseUntil(long time) {
        var isDue = context.isServing() && queue.table().nextDue().orElse(Long.MAX_VALUE) <= time;
        if (isDue) {
            release();
        }
        return isDue;
    }

    private void traceEndOfLease(MessageReference ref) {
        if (queue.trace().isOn()
                && queue.table()
                        .lease(ref.getMessageID())
                        .filter(lease -> lease.handle() != Lease.NO_HANDLE)
                        .isPresent()) {
            queue.trace().returned(ref, "its lease ended");
        }
    }

    private void giveBack(List<MessageReference> returned) {
        if (!returned.isEmpty()) {
            // in the queue's order, each finds its place next to the one before; else by a walk from the head
            returned.sort(Comparator.comparingLong(MessageReference::getSequence));
            queue.addSorted(returned, true);
        }
    }

    /** Also behind what was accepted before, and is about to be put into the queue. */
    private void append(List<MessageReference> arrived) {
        if (arrived.isEmpty()) {
            return;
        }
        try {
            journal.storeLast(arrived);
        } catch (Exception e) {
            LOG.warn(
                    "Queue {}: failed to store the position of delayed messages that became due. The next"
                            + " leader may deliver them earlier in the queue order.",
                    queue.getName(),
                    e);
        }
        queue.flushOnIntermediate(() -> arrived.forEach(ref -> {
            if (!queue.purge().endIfCleared(ref, false)) { // its old place tells
                queue.reloadSequence(ref);
                queue.addSorted(ref, true);
            }
        }));
    }

    /** Whether the message went to a bucket, from which it comes behind the backlog that the queue has on pages. */
    private boolean wentBehindPages(MessageReference ref, long due) {
        var pages = queue.getPagingStore();
        if (pages == null
                || !pages.isStorePaging()
                || pages.getAddressFullMessagePolicy() != AddressFullMessagePolicy.PAGE
                || !ref.isDurable()
                || new DelayTargets(context).find(queue.getID()).isEmpty()) {
            return false;
        }
        try {
            var id = MessageMapper.shownId(ref.getMessage(), ref.getMessageID());
            delays.postpone(queue, ref, due, 0, 0, id.value());
            return true;
        } catch (Exception e) {
            LOG.error(
                    "Queue {}: failed to append delayed message {} to the paged backlog. It will be delivered"
                            + " before the paged messages.",
                    queue.getName(),
                    ref.getMessageID(),
                    e);
            return false;
        }
    }

    // --- loading -----------------------------------------------------------------------------------------------------

    /** These of the messages that are loaded next had no place when the engine before this one ended. */
    public void load(Set<Long> messageIds) {
        unplaced = messageIds;
    }

    /**
     * As of which time a message of the journal waits or not: one that fell due while no engine ran is still to take its place,
     * behind all that is loaded.
     */
    long loadedAsOf(MessageReference ref) {
        var now = context.now();
        var due = ref.getScheduledDeliveryTime();
        if (unplaced.contains(ref.getMessageID())
                && queue.table().lease(ref.getMessageID()).isEmpty()) {
            return Math.min(now, due - 1);
        }
        if (due <= now) {
            ref.setScheduledDeliveryTime(0);
        }
        return now;
    }
}
