/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gate;

import io.quorummq.core.artemis.deadletter.QueueRules;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.thread.Alarm;
import io.quorummq.core.visibility.VisibilityTable;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;

/**
 * Keeps messages of one queue back until their time on the cluster's clock. The end of a lease, of a delay and of a redelivery delay
 * are the same to it.
 */
public final class Gate {
    /** Beside the message, as measured: the lease, its places in the table, and what a page keeps of a message that was read. */
    private static final long LEASE_BYTES = 362;

    private static final long PAGED_LEASE_BYTES = 1200;

    private final Queue queue;
    private final VisibilityTable<MessageReference> table;
    private final QueueRules rules;
    private final PlaceJournal places;
    private final InstantSource clock;
    private final Alarm alarm;

    /** Messages that are being acknowledged though the queue has not read them; null until the first. */
    private volatile @Nullable Set<Long> takenUnread;

    /** @param alarm has the queue look for messages that may be seen */
    public Gate(
            Queue queue,
            VisibilityTable<MessageReference> table,
            QueueRules rules,
            PlaceJournal places,
            InstantSource clock,
            Alarm alarm) {
        this.queue = queue;
        this.table = table;
        this.rules = rules;
        this.places = places;
        this.clock = clock;
        this.alarm = alarm;
    }

    /** What is kept back, and what is remembered of messages that were handed out before. */
    public VisibilityTable<MessageReference> table() {
        return table;
    }

    /** What a message takes of the heap while it is kept back. */
    public static long bytes(MessageReference ref) {
        return ref.getMessageMemoryEstimate() + (ref.isPaged() ? PAGED_LEASE_BYTES : LEASE_BYTES);
    }

    /** The cluster's time, in milliseconds. */
    public long now() {
        return clock.millis();
    }

    /** Whether the message was consumed already, but is read once more, from a page that is gone or past who took it there. */
    public boolean isDeleted(MessageReference ref) {
        return ref instanceof PagedReference paged
                && queue.getPagingStore() instanceof EnginePagingStore pages
                && (pages.isDeleted(paged) || wasTakenUnread(paged));
    }

    /** The queue's reader sets aside what it met before its commit, and brings that later without another look at the page. */
    private boolean wasTakenUnread(PagedReference ref) {
        var taken = takenUnread;
        return taken != null
                && (taken.contains(ref.getMessageID())
                        || queue.getPageSubscription().isAcked(ref.getPagedMessage()));
    }

    /** The transaction has acknowledged these messages where they lie on their pages; on the thread that reads those. */
    public void takeUnread(Transaction tx, List<Long> ids) {
        Set<Long> taken = Objects.requireNonNullElseGet(takenUnread, ConcurrentHashMap::newKeySet);
        taken.addAll(ids);
        takenUnread = taken;
        tx.addOperation(new TransactionOperationAbstract() {
            @Override
            public void afterCommit(Transaction committed) {
                ids.forEach(taken::remove);
            }
        });
    }

    /**
     * Keeps back what comes off its page before it is stored for good: until then it could still vanish, and nobody may see it. Then
     * it takes the way of all others once more: those that were read before it may not have reached the end of that way.
     */
    public boolean hideUntilCommitted(MessageReference ref) {
        return ref instanceof PagedReference paged
                && queue.getPagingStore() instanceof EnginePagingStore pages
                && pages.runWhenCommitted(paged, () -> queue.addTail(ref, false));
    }

    /** Keeps the message back if its time is still to come; then it belongs into none of the queue's own lists. */
    public boolean hide(MessageReference ref) {
        return hide(ref, now());
    }

    /** The same as if it were that time. */
    public boolean hide(MessageReference ref, long now) {
        var scheduledAt = ref.getScheduledDeliveryTime();
        if (scheduledAt == 0 && table.isEmpty()) {
            return false;
        }
        var id = ref.getMessageID();
        table.lease(id)
                .filter(lease -> lease.receiveCount() > ref.getDeliveryCount())
                .ifPresent(lease -> ref.setDeliveryCount(lease.receiveCount()));
        if (table.hide(ref, id, ref.isPaged(), bytes(ref), scheduledAt, now)) {
            ring();
            return true;
        }
        if (scheduledAt != 0) {
            ref.setScheduledDeliveryTime(0);
            places.arrivedLate(ref);
        }
        return false;
    }

    /** The same with a message that somebody gives back. */
    public boolean hideAgain(MessageReference ref) {
        if (ref.isAlreadyAcked() || !hide(ref)) {
            return false;
        }
        ref.setInDelivery(false);
        return true;
    }

    /**
     * Keeps back a message that was handed out too often before, and whose last lease ended while it lay on its page or the
     * engine was down: else a JMS or AMQP consumer would get it once more.
     */
    public boolean holdIfItLeaves(MessageReference ref) {
        var id = ref.getMessageID();
        if (table.isEmpty()
                || table.lease(id).isEmpty()
                || rules.deadLetterByCount(ref).isEmpty()) {
            return false;
        }
        var now = now();
        table.hide(ref, id, ref.isPaged(), bytes(ref), now + 1, now);
        ring();
        return true;
    }

    /** Whether a consumer could get the message now, be it in memory or still on its page. */
    public boolean isOpenFor(MessageReference ref) {
        var now = now();
        return ref.getScheduledDeliveryTime() <= now && !table.hides(ref.getMessageID(), now) && isCommitted(ref);
    }

    private boolean isCommitted(MessageReference ref) {
        return !(ref instanceof PagedReference paged)
                || !(queue.getPagingStore() instanceof EnginePagingStore pages)
                || pages.isCommitted(paged);
    }

    /** Has the queue look again for what may be seen from now on, or has to leave. */
    public void ring() {
        alarm.set(table.nextDue());
    }
}
