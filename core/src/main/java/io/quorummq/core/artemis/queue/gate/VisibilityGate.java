/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.gate;

import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.thread.DeadlineTimer;
import io.quorummq.core.visibility.VisibilityTable;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Predicate;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;

/**
 * Hides the messages of one queue until they become visible according to the cluster clock. Leases, delivery delays and
 * redelivery delays are all handled in the same way.
 */
public final class VisibilityGate {
    /**
     * The measured memory overhead of a hidden message: the lease and its table entries and, for a paged message, what
     * its page retains after it is read.
     */
    private static final long LEASE_BYTES = 362;

    private static final long PAGED_LEASE_BYTES = 1200;

    private final Queue queue;
    private final VisibilityTable<MessageReference> table;
    private final Predicate<MessageReference> awaitsOutcome;
    private final QueuePositionJournal positions;
    private final InstantSource clock;
    private final DeadlineTimer alarm;

    /**
     * Creates the gate of a queue.
     *
     * @param awaitsOutcome whether the end of its lease may require a message to be dead-lettered or to back off
     * @param alarm wakes the queue to release messages that have become visible
     */
    public VisibilityGate(
            Queue queue,
            VisibilityTable<MessageReference> table,
            Predicate<MessageReference> awaitsOutcome,
            QueuePositionJournal positions,
            InstantSource clock,
            DeadlineTimer alarm) {
        this.queue = queue;
        this.table = table;
        this.awaitsOutcome = awaitsOutcome;
        this.positions = positions;
        this.clock = clock;
        this.alarm = alarm;
    }

    /** Returns the table of hidden messages and of the receive state of previously delivered messages. */
    public VisibilityTable<MessageReference> table() {
        return table;
    }

    /** Returns the heap memory that a message uses while it is hidden. */
    public static long bytes(MessageReference ref) {
        return ref.getMessageMemoryEstimate() + (ref.isPaged() ? PAGED_LEASE_BYTES : LEASE_BYTES);
    }

    /** Returns the cluster time in milliseconds. */
    public long now() {
        return clock.millis();
    }

    /**
     * Hides a message that was read from its page before it was committed, because it could still be rolled back. After
     * the commit it is added to the queue again through the normal path, because messages that were read before it may
     * still be on that path.
     */
    public boolean hideUntilCommitted(MessageReference ref) {
        return ref instanceof PagedReference paged
                && queue.getPagingStore() instanceof EnginePagingStore pages
                && pages.runWhenCommitted(paged, () -> queue.addTail(ref, false));
    }

    /**
     * Hides the message if it is not visible yet, and returns whether it did. A hidden message must not be put into any
     * of the queue's own lists.
     */
    public boolean hide(MessageReference ref) {
        return hide(ref, now());
    }

    /** Hides the message if it is not visible at the given time, and returns whether it did. */
    public boolean hide(MessageReference ref, long now) {
        if (queue.isMirrorController()) {
            ref.setScheduledDeliveryTime(0); // A mirror forwards a delayed message at once.
        }
        var scheduledAt = ref.getScheduledDeliveryTime();
        if (scheduledAt == 0 && table.isEmpty()) {
            return false;
        }
        var id = ref.getMessageID();
        table.lease(id)
                .filter(lease -> lease.receiveCount() > ref.getDeliveryCount())
                .ifPresent(lease -> ref.setDeliveryCount(lease.receiveCount()));
        if (table.hide(ref, id, ref.isPaged(), bytes(ref), scheduledAt, now)) {
            scheduleWakeUp();
            return true;
        }
        if (scheduledAt != 0) {
            ref.setScheduledDeliveryTime(0);
            positions.arrivedLate(ref);
        }
        return false;
    }

    /** Hides a message that a consumer has released if it is not visible yet, and returns whether it did. */
    public boolean hideAgain(MessageReference ref) {
        var recall = ref.getProtocolData(Recall.class);
        if (recall != null && recall.untilMillis() > now()) {
            ref.setScheduledDeliveryTime(Math.max(ref.getScheduledDeliveryTime(), recall.untilMillis()));
        }
        if (ref.isAlreadyAcked() || !hide(ref)) {
            return false;
        }
        ref.setInDelivery(false);
        return true;
    }

    /**
     * Hides a message whose last lease expired while it was paged or the engine was down, until the retry policy has been
     * applied. Otherwise a JMS or AMQP consumer would receive it again at once.
     */
    public boolean holdForOutcome(MessageReference ref) {
        var id = ref.getMessageID();
        if (table.isEmpty() || table.lease(id).isEmpty() || !awaitsOutcome.test(ref)) {
            return false;
        }
        var now = now();
        table.hide(ref, id, ref.isPaged(), bytes(ref), now + 1, now);
        scheduleWakeUp();
        return true;
    }

    /** Returns whether a consumer could receive the message now, whether it is in memory or still on its page. */
    public boolean isVisible(MessageReference ref) {
        var now = now();
        return ref.getScheduledDeliveryTime() <= now && !table.hides(ref.getMessageID(), now) && isCommitted(ref);
    }

    private boolean isCommitted(MessageReference ref) {
        return !(ref instanceof PagedReference paged)
                || !(queue.getPagingStore() instanceof EnginePagingStore pages)
                || pages.isCommitted(paged);
    }

    /** Schedules the queue's wake-up for the next time that a message becomes visible or must be removed. */
    public void scheduleWakeUp() {
        alarm.set(table.nextDue());
    }

    /** Keeps a message from the next consumer if its present one releases it within the given time, so that it can be taken. */
    public void recall(MessageReference ref, Duration time) {
        ref.setProtocolData(Recall.class, new Recall(now() + time.toMillis()));
    }

    private record Recall(long untilMillis) {}
}
