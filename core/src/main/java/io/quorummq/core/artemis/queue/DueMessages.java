/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.artemis.queue.delay.DelayEngine.DelayedMessageFilter;
import io.quorummq.core.artemis.queue.gate.QueuePositionJournal;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns hidden messages to their queue when they become visible. A message that its producer delayed is appended
 * behind all waiting messages, both in memory and on pages, and keeps that position when the next engine loads the
 * queue. A message whose lease or redelivery delay has ended regains its original position.
 */
public final class DueMessages {
    private static final Logger LOG = LoggerFactory.getLogger(DueMessages.class);
    private static final int MESSAGES_MAX = 1000;

    private final GateQueue queue;
    private final EngineContext context;
    private final DelayEngine delays;
    private final QueuePositionJournal journal;
    private Set<Long> unplaced = Set.of();

    /** Completes when the messages released so far are in the queue. Written only on the queue's own thread, as is the next. */
    private volatile CompletableFuture<?> appended = CompletableFuture.completedFuture(true);

    /** Completes when the due messages that were moved to a bucket have arrived there. */
    private volatile CompletableFuture<?> postponed = CompletableFuture.completedFuture(true);

    DueMessages(GateQueue queue, EngineContext context, DelayEngine delays, QueuePositionJournal journal) {
        this.queue = queue;
        this.context = context;
        this.delays = delays;
        this.journal = journal;
    }

    /**
     * Returns due messages to the queue, unless they must be removed because of their age or delivery count. Handles a
     * limited batch per call so that the queue can make progress in between.
     */
    void release() {
        if (!context.isServing()) {
            return; // Delivery counts and queue rules are still being loaded.
        }
        var now = context.now();
        if (isAnyDueBy(now)) {
            var move = queue.transit().start();
            try (move) {
                release(queue.table().due(now, MESSAGES_MAX), now);
            }
        }
        queue.gate().scheduleWakeUp();
    }

    /** Makes the selected delayed messages visible now, and completes when those of buckets have reached the queue. */
    CompletableFuture<Long> releaseEarly(DelayedMessageFilter wanted) {
        // A filter can be slow, so it must not be evaluated under the table's lock.
        var selected = queue.table().firstDelayed(Integer.MAX_VALUE).stream()
                .filter(ref -> wanted.test(ref.getMessage(), ref.getMessageID()))
                .map(MessageReference::getMessageID)
                .collect(Collectors.toSet());
        return CompletableFuture.runAsync(() -> releaseEarly(selected), queue.getExecutor())
                .thenCompose(_ -> whenReleased())
                .thenCompose(_ -> delays.deliverNow(queue, wanted));
    }

    /** Completes when the messages that have been released so far are in the queue or in a bucket. */
    public CompletableFuture<Void> whenReleased() {
        return CompletableFuture.allOf(appended, postponed);
    }

    private void releaseEarly(Set<Long> ids) {
        var move = queue.transit().start();
        try (move) {
            var taken = queue.table().takeDelayed(ids);
            taken.forEach(this::endRedeliveryDelay);
            release(taken, context.now());
        }
    }

    private void endRedeliveryDelay(MessageReference ref) {
        try {
            queue.leases().endDelay(ref);
        } catch (Exception e) {
            LOG.warn(
                    "Queue {}: failed to store the end of the redelivery delay of message {}. The next leader may delay it again.",
                    queue.getName(),
                    ref.getMessageID(),
                    e);
        }
    }

    private void release(List<MessageReference> refs, long now) {
        var returned = new ArrayList<MessageReference>();
        var arrived = new ArrayList<MessageReference>();
        for (var ref : refs) {
            var due = ref.getScheduledDeliveryTime();
            // A leased message that was read from its page again still carries the time that its producer set.
            var isNew = due > 0 && ref.getDeliveryCount() == 0 && due == MessageMapper.dueMillis(ref.getMessage());
            traceEndOfLease(ref);
            ref.setScheduledDeliveryTime(0);
            if (queue.evictor().tryEvict(ref)
                    || queue.redelivery().backOffAfterLease(ref)
                    || (isNew && waitsBehindDisk(due, now) && tryPostpone(ref, Math.min(due, now)))) {
                continue;
            }
            (isNew ? arrived : returned).add(ref);
            if (due > 0 && due <= now) {
                delays.meter().delivered(now - due);
            }
        }
        requeue(returned);
        append(arrived);
    }

    /**
     * Releases one batch of due messages and returns whether any message was due by the given time. Must be called on
     * the queue's own thread.
     */
    public boolean releaseUntil(long time) {
        var isDue = context.isServing() && isAnyDueBy(time);
        if (isDue) {
            release();
        }
        return isDue;
    }

    private boolean isAnyDueBy(long time) {
        return queue.table().nextDue().orElse(Long.MAX_VALUE) <= time;
    }

    private void traceEndOfLease(MessageReference ref) {
        if (queue.trace().isOn()
                && queue.table()
                        .lease(ref.getMessageID())
                        .filter(lease -> lease.handle() > 0)
                        .isPresent()) {
            queue.trace().returned(ref, "its lease ended");
        }
    }

    private void requeue(List<MessageReference> returned) {
        if (!returned.isEmpty()) {
            // In queue order, each message is inserted next to the previous one. Otherwise every insertion would scan
            // from the head.
            returned.sort(Comparator.comparingLong(MessageReference::getSequence));
            queue.addSorted(returned, true);
            UnusedQueuePurge.afterLeases(queue);
        }
    }

    /**
     * Appends the messages to the queue, also behind messages that were accepted earlier but have not been added to it
     * yet.
     */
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
        var move = queue.transit().start();
        var done = new CompletableFuture<Boolean>();
        appended = done;
        queue.flushOnIntermediate(() -> {
            try (move) {
                arrived.forEach(this::appendUnlessCleared);
            } finally {
                done.complete(true);
            }
        });
    }

    private void appendUnlessCleared(MessageReference ref) {
        if (!queue.purger().deleteIfCleared(ref, false)) { // This check needs the old sequence number.
            queue.reloadSequence(ref);
            queue.addSorted(ref, true);
        }
    }

    /** Returns whether a due message belongs behind a paged backlog, or behind earlier messages in the buckets. */
    private boolean waitsBehindDisk(long due, long now) {
        var pages = queue.getPagingStore();
        return (pages != null
                        && pages.isStorePaging()
                        && pages.getAddressFullMessagePolicy() == AddressFullMessagePolicy.PAGE)
                || (due <= now && (!postponed.isDone() || delays.mayHaveDueBy(queue, due)));
    }

    /** Moves the message to a bucket, from which it reenters the queue in its turn. Returns whether it was moved. */
    private boolean tryPostpone(MessageReference ref, long due) {
        if (!ref.isDurable() || new DelayTargets(context).find(queue.getID()).isEmpty()) {
            return false;
        }
        try {
            var id = MessageMapper.visibleId(ref.getMessage(), ref.getMessageID());
            postponed = CompletableFuture.allOf(postponed, delays.postponeDue(queue, ref, due, id.value()));
            return true;
        } catch (Exception e) {
            LOG.error(
                    "Queue {}: failed to move delayed message {} behind the earlier messages on disk. It will be delivered"
                            + " before them.",
                    queue.getName(),
                    ref.getMessageID(),
                    e);
            return false;
        }
    }

    // --- loading -----------------------------------------------------------------------------------------------------

    /**
     * Sets the IDs of the messages, among those about to be loaded, that had no queue position yet when the previous
     * engine stopped.
     */
    public void load(Set<Long> messageIds) {
        unplaced = messageIds;
    }

    /**
     * Returns the time to use when deciding whether a message loaded from the journal is still hidden. A message that
     * became due while no engine was running is treated as hidden, so that it is appended behind all loaded messages.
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
