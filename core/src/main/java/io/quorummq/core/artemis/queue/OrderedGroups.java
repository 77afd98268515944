/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.group.GroupSchedule;
import io.quorummq.core.visibility.VisibilityTable;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.apache.activemq.artemis.utils.collections.LinkedListIterator;
import org.apache.activemq.artemis.utils.collections.PriorityLinkedList;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the messages of each group of one queue one at a time, in order, while the queue has the attribute
 * {@code orderedGroups} or its groups are received over HTTP. Nothing is stored: the state is rebuilt from the order of
 * the messages and from their leases. It is guarded by the queue's monitor.
 */
public final class OrderedGroups {
    /** The memory of a paged message that waits for redelivery, as a multiple of that of a plain reference. */
    private static final int REFERENCES_PER_REDELIVERY = 4;

    private final QueueImpl queue;
    private final VisibilityTable<MessageReference> table;
    private final SwitchableMessageList messages;

    /** Whether an iterator is being opened for other work that the delivery loop runs, such as eviction from a ring. */
    private boolean isListingAll;

    private volatile boolean isConfigured;

    /**
     * Replaces the queue's message list. Must be called while the queue is being constructed.
     *
     * @param plain the list that Artemis has created for the queue
     */
    public OrderedGroups(
            QueueImpl queue, PriorityLinkedList<MessageReference> plain, VisibilityTable<MessageReference> table) {
        this.queue = queue;
        this.table = table;
        var deliverLock = (ReentrantLock) ArtemisFields.QUEUE_DELIVER_LOCK.get(queue);
        this.messages =
                new SwitchableMessageList(plain, queue, () -> deliverLock.isHeldByCurrentThread() && !isListingAll);
        ArtemisFields.QUEUE_MESSAGES.set(queue, messages);
    }

    /** Returns whether groups are ordered. This needs no lock. */
    public boolean isOn() {
        return messages.schedule() != null;
    }

    /** Notes whether the queue has the attribute. Without it, groups stay assigned to their consumers. */
    public void setConfigured(boolean hasAttribute) {
        isConfigured = hasAttribute;
        unassignConsumers();
    }

    /** Returns whether groups are ordered only because they are received over HTTP. */
    public boolean isImplicit() {
        return isOn() && !isConfigured;
    }

    /**
     * Starts ordering groups. Messages that are in flight already block their groups. The queue must not be reading
     * pages, and the caller must not hold its monitor.
     *
     * @param heldByClients returns the messages that consumers and open transactions hold
     */
    public void switchOn(Supplier<Collection<MessageReference>> heldByClients) {
        var held = heldByClients.get();
        synchronized (queue) {
            if (isOn()) {
                return;
            }
            messages.switchOn();
            held.forEach(this::markInFlight);
            table.messages().stream().filter(this::wasReceived).forEach(this::markInFlight);
            unassignConsumers();
            queue.resetAllIterators();
        }
        // Clients cannot be queried under the monitor, so they may have received more messages in between.
        heldByClients.get().forEach(this::markInFlight);
    }

    private boolean wasReceived(MessageReference ref) {
        return ref.getDeliveryCount() > 0 || hasLease(ref);
    }

    private boolean hasLease(MessageReference ref) {
        return !table.isEmpty() && table.lease(ref.getMessageID()).isPresent();
    }

    /** Stops ordering groups, which makes all held-back messages available. */
    public void switchOff() {
        synchronized (queue) {
            if (isOn()) {
                messages.switchOff();
                queue.resetAllIterators();
            }
        }
    }

    /** Returns whether the message has a group although groups are not ordered. */
    public boolean ignoresGroupOf(MessageReference ref) {
        return !isOn() && GroupKey.of(ref) != null;
    }

    /** Returns whether the message's group is ordered. */
    public boolean appliesTo(MessageReference ref) {
        return isOn() && GroupKey.of(ref) != null;
    }

    /**
     * Blocks the group of a message that was read from its page if it has a lease. Must be called before the message is
     * hidden, because its receiver can delete it from then on.
     */
    public void markInFlightIfLeased(MessageReference ref) {
        if (isOn() && hasLease(ref)) {
            markInFlight(ref);
        }
    }

    /** Blocks the group of a message that is outside the list until the message is added to it or acknowledged. */
    public void markInFlight(MessageReference ref) {
        if (!isOn()) {
            return;
        }
        synchronized (queue) {
            var schedule = messages.schedule();
            var group = schedule == null || ref.isAlreadyAcked() ? null : GroupKey.of(ref);
            if (schedule != null && group != null) {
                schedule.addInFlight(ref, ref.getMessageID(), group);
            }
        }
    }

    /**
     * Undoes Artemis' assignment of the group of a delivered message to its consumer. The next message of the group
     * can go to any consumer, and a consumer without credit would stop delivery from the whole queue.
     */
    public void unassignConsumers() {
        if (isConfigured && isOn() && queue.getGroupCount() > 0) {
            queue.resetAllGroups();
        }
    }

    /** Works like {@link GroupSchedule#takeNextInGroup}. The caller must hold the queue's monitor. */
    @Nullable
    MessageReference takeNextInGroup(MessageReference inFlight, Predicate<MessageReference> accepts) {
        var schedule = messages.schedule();
        return schedule == null ? null : schedule.takeNextInGroup(inFlight.getMessageID(), accepts);
    }

    /** Unblocks the group of a message that has left the queue. */
    public void finish(MessageReference ref) {
        if (!isOn()) {
            return;
        }
        synchronized (queue) {
            var schedule = messages.schedule();
            if (schedule != null && schedule.finish(ref.getMessageID())) {
                queue.deliverAsync();
            }
        }
    }

    /** Unblocks the groups of the matching in-flight messages. */
    public void finishInFlight(Predicate<MessageReference> matches) {
        synchronized (queue) {
            var schedule = messages.schedule();
            if (schedule != null) {
                schedule.finishInFlight(matches);
                queue.deliverAsync();
            }
        }
    }

    /** Opens an iterator that includes held-back messages even if the delivery loop is the caller. */
    public LinkedListIterator<MessageReference> includingHeldBack(Supplier<LinkedListIterator<MessageReference>> open) {
        synchronized (queue) {
            isListingAll = true;
            try {
                return open.get();
            } finally {
                isListingAll = false;
            }
        }
    }

    /** Returns the number of messages in memory that wait for an earlier message of their group. */
    public long heldBackCount() {
        if (!isOn()) {
            return 0;
        }
        synchronized (queue) {
            var schedule = messages.schedule();
            return schedule == null ? 0 : schedule.heldBackCount();
        }
    }

    /** Returns the number of groups that have a message in memory or in flight. */
    public int groupCount() {
        synchronized (queue) {
            var schedule = messages.schedule();
            return schedule == null ? 0 : schedule.groupCount();
        }
    }

    /**
     * Returns whether every waiting message in memory is held back while more messages wait on pages.
     *
     * @param visible the number of the queue's visible messages, including paged ones
     */
    public boolean blocksReadAhead(long visible) {
        var heldBack = heldBackCount();
        var pages = queue.getPageSubscription();
        return heldBack > 0
                && heldBack == messages.size()
                && visible > heldBack
                && pages != null
                && pages.isStorePaging();
    }

    /** Returns the group with the most waiting messages in memory. */
    public Optional<GroupSchedule.GroupBacklog> largestGroup() {
        synchronized (queue) {
            return Optional.ofNullable(messages.schedule()).flatMap(GroupSchedule::largestGroup);
        }
    }

    /**
     * Returns the memory that ordering adds to the queue's read-ahead, as a number of references. A waiting grouped
     * message costs one more. A message that waits for redelivery is counted too, because no lease limit covers it.
     * Takes no lock on the queue, so the result is approximate.
     */
    public long additionalReferences() {
        var schedule = messages.schedule();
        if (schedule == null) {
            return 0;
        }
        var redeliveries = Math.min(schedule.inFlightCount(), table.delayed());
        return Math.max(0, schedule.groupedWaitingCount()) + REFERENCES_PER_REDELIVERY * redeliveries;
    }
}
