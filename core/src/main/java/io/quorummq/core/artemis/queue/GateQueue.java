/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.message.convert.DeliveryAttemptTracker;
import io.quorummq.core.artemis.message.convert.HeldAcknowledgement;
import io.quorummq.core.artemis.message.unreadable.MessageProbe;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.queue.deadletter.DeadLetterSource;
import io.quorummq.core.artemis.queue.deadletter.QueueRules;
import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.artemis.queue.gate.HiddenMessages;
import io.quorummq.core.artemis.queue.gate.MessageTransit;
import io.quorummq.core.artemis.queue.gate.QueuePositionJournal;
import io.quorummq.core.artemis.queue.gate.VisibilityGate;
import io.quorummq.core.artemis.queue.lease.LeaseManager;
import io.quorummq.core.artemis.queue.lease.RollbackWrites;
import io.quorummq.core.artemis.queue.trace.QueueTrace;
import io.quorummq.core.artemis.queue.trace.QueueTrace.Removal;
import io.quorummq.core.artemis.queue.trace.TraceEngine;
import io.quorummq.core.artemis.queue.trace.TraceableQueue;
import io.quorummq.core.artemis.security.xa.XaBranchTracker;
import io.quorummq.core.artemis.storage.message.ConversionSizeLimit;
import io.quorummq.core.artemis.storage.message.FrontMark;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.visibility.Lease;
import io.quorummq.core.visibility.VisibilityTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.utils.collections.LinkedListIterator;
import org.apache.activemq.artemis.utils.collections.NodeStoreFactory;
import org.jspecify.annotations.Nullable;

/**
 * An Artemis queue that decides in one place, its gate, whether a message is visible to consumers of any protocol.
 * Leases, delays and redelivery delays all hide a message until a given time on the cluster clock. Artemis' own
 * scheduled delivery is never used, because it follows the wall clock and persists nothing for a paged message. Leased
 * messages do not count as in delivery for Artemis, so they do not stop it from reading pages.
 */
public final class GateQueue extends ScheduledMessagesQueue implements TraceableQueue, DeadLetterSource {
    private final VisibilityTable<MessageReference> table;
    private final GateQueueRegistry registry;
    private final DueMessages due;
    private final VisibilityGate gate;
    private final LeaseManager leases;
    private final HiddenMessages hidden;
    private final QueuePurger purger;
    private final MessageEvictor evictor;
    private final RedeliveryScheduler redelivery;
    private final LongPollConsumer receiver;
    private final QueueTrace trace;
    private final OrderedGroups groups;
    private final NonDurableArrivals arrivals = new NonDurableArrivals();
    private final AtomicInteger runningRewinds = new AtomicInteger();
    private final AtomicLong arrivedSinceRecount = new AtomicLong();
    private final MessageTransit transit = new MessageTransit();

    GateQueue(
            QueueConfiguration configuration,
            @Nullable Filter filter,
            @Nullable PageSubscription pages,
            ActiveMQServer server,
            GateQueueFactory factory,
            EngineContext context,
            XaBranchTracker branches) {
        super(configuration, filter, pages, server, factory, context);
        this.registry = context.queues();
        this.trace = context.part(TraceEngine.class).traceOf(this, rules::isTraced);
        this.table = new VisibilityTable<>(rules.tenant().hidden());
        this.groups = new OrderedGroups(this, messageReferences, table);

        var storage = server.getStorageManager();
        var positions = new QueuePositionJournal(this, server, (refs, write) -> seen().holdUntil(refs, write));
        var delays = context.part(DelayEngine.class);
        this.due = new DueMessages(this, context, delays, positions);
        this.gate = new VisibilityGate(
                this,
                table,
                departures::awaitsOutcomeOfLease,
                positions,
                context.clock(),
                context.alarm(server, this, due::release));
        this.leases =
                new LeaseManager(this, gate, context.leaseLimits(rules), server, context.random(), context.level());
        this.hidden = new HiddenMessages(this, table, delays);
        this.purger = new QueuePurger(this, storage, delays, branches, context.unreadableItems());
        this.evictor = new MessageEvictor(this, rules, isPausedByEngine);
        this.redelivery = new RedeliveryScheduler(this, delays, server.getStorageManager(), context);
        this.receiver = new LongPollConsumer(this, server, new ConversionSizeLimit(context.budget()));
    }

    @Override
    public QueueRules rules() {
        return rules;
    }

    /** Puts the queue's CMQ attributes into effect. The caller must not hold the queue's monitor. */
    public void apply(QueueRecord record) {
        rules.record(record);
        registry.applied(this, record);
        var isOrdered = QueueAttribute.ORDERED_GROUPS.of(record.attributes()) == 1 && !isNonDestructive();
        groups.setConfigured(isOrdered);
        if (isOrdered && !groups.isOn()) {
            orderGroups();
        } else if (!isOrdered && groups.isOn()) {
            DepageLock.runWithLock(this, groups::switchOff);
        }
    }

    /** Starts delivering the messages of each group one at a time. The caller must not hold the queue's monitor. */
    void orderGroups() {
        DepageLock.runWithLock(this, () -> groups.switchOn(purger::heldAndNotCleared));
    }

    public OrderedGroups groups() {
        return groups;
    }

    /** Returns whether held-back messages of ordered groups keep the queue from reading more of its paged messages. */
    public boolean isReadAheadBlocked() {
        return groups.isOn() && groups.blocksReadAhead(activeCount());
    }

    @Override
    public long additionalReferences() {
        return groups.additionalReferences() + quarantine.chargedToReadAhead();
    }

    @Override
    public QueueTrace trace() {
        return trace;
    }

    public VisibilityGate gate() {
        return gate;
    }

    public VisibilityTable<MessageReference> table() {
        return table;
    }

    public LeaseManager leases() {
        return leases;
    }

    @Override
    public DueMessages due() {
        return due;
    }

    /** Returns the storage ID below which the queue was cleared, or 0 if it never was. */
    public long clearedBelow() {
        return purger.watermark();
    }

    /** Returns whether a message that a consumer still holds has been deleted by clearing the queue. */
    public boolean isCleared(MessageReference ref) {
        return purger.isCleared(ref);
    }

    public RedeliveryScheduler redelivery() {
        return redelivery;
    }

    QueuePurger purger() {
        return purger;
    }

    @Override
    public HiddenMessages hidden() {
        return hidden;
    }

    public MessageTransit transit() {
        return transit;
    }

    public MessageEvictor evictor() {
        return evictor;
    }

    public LongPollConsumer receiver() {
        return receiver;
    }

    /**
     * Returns the number of visible messages, including paged ones. Messages that are changing state are left out, so
     * that a receive without a wait time does not wait for them.
     */
    public long activeCount() {
        return Math.max(
                0, countInPlace() - table.leased() - hidden.delayed() - quarantine.count() - getDeliveringCount());
    }

    @Override
    public void addConsumer(Consumer consumer) throws Exception {
        super.addConsumer(consumer);
        if (groups.isImplicit() && !(consumer instanceof LongPollConsumer)) {
            receiver.groupOrder().watch();
        }
    }

    /**
     * Stops deliveries until {@link #endRewind()}, whether or not the queue is resumed meanwhile. Synchronized to wait
     * for a delivery that has already found the queue unpaused.
     */
    public synchronized void beginRewind() {
        runningRewinds.incrementAndGet();
    }

    /** Restarts deliveries, unless the queue is paused or another rewind is running. */
    public void endRewind() {
        runningRewinds.decrementAndGet();
        forceDelivery();
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public boolean isPaused() {
        return runningRewinds.get() > 0 || super.isPaused();
    }

    @Override
    public void refUp(MessageReference ref) {
        super.refUp(ref);
        if (!isDurable()) {
            arrivals.routed();
        }
    }

    @Override
    public void addTail(MessageReference ref, boolean direct) {
        ledger.arrived(ref);
        if (belongsInFront(ref)) {
            addInFront(ref);
            deliverAsync();
            return;
        }
        if (isDurable() || ref.isPaged()) {
            append(ref, direct);
        } else {
            arrivals.arrive(() -> append(ref, direct));
        }
    }

    private void append(MessageReference ref, boolean direct) {
        // Direct delivery bypasses the message list, which is where groups are ordered.
        super.addTail(ref, direct && !groups.isOn());
        arrivedSinceRecount.incrementAndGet();
    }

    private static boolean belongsInFront(MessageReference ref) {
        return !ref.isPaged() && FrontMark.isOn(ref.getMessage());
    }

    private synchronized void addInFront(MessageReference ref) {
        ref.setSequence(-ref.getMessageID());
        incrementMesssagesAdded();
        super.addHead(ref, true);
    }

    @Override
    public LinkedListIterator<MessageReference> iterator() {
        return groups.isOn() ? groups.includingHeldBack(super::iterator) : super.iterator();
    }

    /** Removes a message that the delivery loop has delivered or expired. */
    @Override
    protected void removeMessageReference(ConsumerHolder<? extends Consumer> holder, MessageReference ref) {
        super.removeMessageReference(holder, ref);
        groups.unassignConsumers();
    }

    /**
     * Hides the message if it must not be visible yet. Called for every new message and for every message that is read
     * from a page.
     */
    @Override
    protected boolean scheduleIfPossible(MessageReference ref) {
        if (unreadRemovals().isDeleted(ref) || gate.hideUntilCommitted(ref) || quarantine.holdIfUnreadable(ref)) {
            return true;
        }
        groups.markInFlightIfLeased(ref);
        if (!gate.hide(ref) && !gate.holdForOutcome(ref)) {
            return false;
        }
        if (!ref.isPaged()) {
            incrementMesssagesAdded();
        }
        reloadSequence(ref);
        hidden.loaded(ref);
        return true;
    }

    /** Restores a message from the journal. Called for each such message when the engine starts. */
    @Override
    public synchronized void reload(MessageReference ref) {
        ledger.found(1);
        if (quarantine.holdIfUnreadable(ref)) {
            return;
        }
        leases.reloaded(ref);
        groups.markInFlightIfLeased(ref);
        if (gate.hide(ref, due.loadedAsOf(ref))) {
            hidden.loaded(ref);
            if (belongsInFront(ref)) {
                ref.setSequence(-ref.getMessageID());
            } else {
                reloadSequence(ref);
            }
            if (!ref.isPaged()) {
                incrementMesssagesAdded();
            }
        } else if (belongsInFront(ref)) {
            addInFront(ref);
        } else {
            super.reload(ref);
        }
    }

    @Override
    public synchronized void addSorted(MessageReference ref, boolean scheduling) {
        if (!purger.deleteIfCleared(ref, false)
                && (scheduling || !(quarantine.holdIfUnreadable(ref) || gate.hideAgain(ref)))
                && evictor.makeRoomInRing(ref)) {
            super.addSorted(ref, true);
        }
    }

    /**
     * Returns the messages to the queue. This is also the last step of a rollback before its response is sent, so it
     * waits for the rollback's writes.
     */
    @Override
    public void addSorted(List<MessageReference> refs, boolean scheduling) {
        super.addSorted(refs, scheduling);
        if (!scheduling) {
            RollbackWrites.awaitCurrentRollback();
        }
    }

    @Override
    public void addHead(MessageReference ref, boolean scheduling) {
        if (scheduling || !(quarantine.holdIfUnreadable(ref) || gate.hideAgain(ref))) {
            super.addHead(ref, true);
        }
    }

    @Override
    boolean deleteIfCleared(MessageReference ref, boolean delivering) {
        return purger.deleteIfCleared(ref, delivering);
    }

    @Override
    boolean scheduleRedelivery(MessageReference ref, long delayMillis) throws Exception {
        return redelivery.schedule(ref, delayMillis);
    }

    @Override
    public void acknowledge(
            @Nullable Transaction tx,
            MessageReference ref,
            AckReason reason,
            @Nullable ServerConsumer consumer,
            boolean delivering)
            throws Exception {
        remove(tx, ref, reason, consumer, delivering, null);
    }

    @Override
    public void remove(
            @Nullable Transaction tx, MessageReference ref, AckReason reason, boolean delivering, Removal traced)
            throws Exception {
        remove(tx, ref, reason, null, delivering, traced);
    }

    /** Removes the message and ends its lease. Every acknowledgement, expiry, move and kill passes through this method. */
    private void remove(
            @Nullable Transaction tx,
            MessageReference ref,
            AckReason reason,
            @Nullable ServerConsumer consumer,
            boolean delivering,
            @Nullable Removal traced)
            throws Exception {
        if (HeldAcknowledgement.hold(tx, ref, reason, consumer)) {
            return;
        }
        var lease = table.isEmpty() || isNonDestructive() ? Optional.<Lease>empty() : table.lease(ref.getMessageID());
        // A transaction also keeps an ordered group blocked until the deletion is durable.
        if (lease.isPresent() && (ref.isPaged() || groups.isOn()) && tx == null) {
            var own = new TransactionImpl(server.getStorageManager());
            remove(own, ref, reason, consumer, delivering, traced);
            own.commit();
            return;
        }
        var leaving = trace.removalEvent(ref, reason, consumer, traced);
        ledger.acknowledging(tx, ref, reason, consumer, delivering);
        // The order matters: a crash between the two steps leaves only an orphaned lease record, which is dropped on
        // load.
        super.acknowledge(tx, ref, reason, consumer, delivering);
        if (lease.isPresent()) {
            leases.end(tx, lease.get());
        }
        leaving.ifPresent(event -> trace.recordRemoval(tx, event));
    }

    /**
     * Restores an acknowledgement of a prepared transaction from the journal. The transaction already covers the lease
     * record.
     */
    @Override
    public void reacknowledge(Transaction tx, MessageReference ref) throws Exception {
        super.reacknowledge(tx, ref);
        purger.countAtCommit(tx, ref);
        leases.reacknowledged(tx, ref);
    }

    /** Removes the message that follows a taken one in its ordered group if it is accepted, and returns whether it did. */
    synchronized boolean takeNextInGroup(MessageReference taken, Predicate<MessageReference> accepts) {
        var next = groups.takeNextInGroup(taken, accepts);
        if (next != null) {
            refRemoved(next);
        }
        return next != null;
    }

    /** Removes the waiting messages with these IDs, whose groups wait until they are acknowledged or returned. */
    public synchronized List<MessageReference> takeInFlight(Set<Long> ids) {
        var taken = take(ref -> ids.contains(ref.getMessageID()), ids.size(), false);
        taken.forEach(groups::markInFlight);
        return taken;
    }

    /**
     * Removes up to {@code most} matching messages from the queue and leaves the others unchanged. If {@code stops} is
     * true, stops at the first message that does not match.
     */
    public synchronized List<MessageReference> take(Predicate<MessageReference> wanted, int most, boolean stops) {
        var taken = new ArrayList<MessageReference>();
        try (var iterator = iterator()) {
            while (iterator.hasNext() && taken.size() < most) {
                var ref = iterator.next();
                if (wanted.test(ref)) {
                    iterator.remove();
                    refRemoved(ref);
                    taken.add(ref);
                } else if (stops) {
                    break;
                }
            }
        }
        return taken;
    }

    /**
     * Attributes a delivery failure to the message that caused it. The consumer is disconnected, and the messages that
     * it prefetched earlier are not at fault.
     */
    @Override
    public void errorProcessing(Consumer consumer, Throwable reason, MessageReference ref) {
        if (consumer instanceof ServerConsumer client) {
            DeliveryAttemptTracker.chargeAttempt(client, ref);
        }
        super.errorProcessing(consumer, reason, ref);
    }

    @Override
    public void countDeadLetter() {
        evictor.countDeadLetter();
    }

    @Override
    public int deleteMatchingReferences(int flushLimit, @Nullable Filter filter, AckReason reason) throws Exception {
        return purger.delete(
                filter == null ? null : MessageProbe.readable(filter),
                reason,
                paced -> super.deleteMatchingReferences(flushLimit, paced, reason));
    }

    @Override
    public void postAcknowledge(MessageReference ref, AckReason reason, boolean delivering) {
        if (!isNonDestructive()) {
            ref.setAlreadyAcked(); // A committed transaction still lists the message, but it must not block a group.
        }
        super.postAcknowledge(ref, reason, delivering);
        groups.finish(ref);
        purger.acknowledged(ref);
    }

    @Override
    public synchronized @Nullable MessageReference removeReferenceWithID(long id) throws Exception {
        var found = table.takeMessage(id).or(() -> quarantine.take(id).map(Quarantine.Entry::ref));
        return found.isPresent() ? found.get() : super.removeReferenceWithID(id);
    }

    /** Takes a message that the source of a mirror has acknowledged. Artemis does not find a delayed one. */
    @Override
    public synchronized @Nullable MessageReference removeWithSuppliedID(
            String brokerId, long id, NodeStoreFactory<MessageReference> ids) {
        var ref = super.removeWithSuppliedID(brokerId, id, ids);
        hidden.acknowledgedAtSource(brokerId, id, ref != null);
        return RemovalReasons.stateRemovedAtSource(ref);
    }

    /**
     * Deletes the message, even if it is hidden or waiting in a bucket. The queue is not locked while buckets are read.
     */
    @Override
    public boolean deleteReference(long id) throws Exception {
        return quarantine.discard(id)
                || purger.deleteHiddenMessage(id)
                || RemovalReasons.during(MessageEnd.PURGED, () -> super.deleteReference(id))
                || hidden.deleteInBucket(id);
    }

    /**
     * Returns the number of messages. It can be too low while messages change state, but a move that {@link
     * MessageTransit} tracks does not make it zero. Artemis itself omits a message briefly after a send or a rollback.
     */
    @Override
    public long getMessageCount() {
        var mark = transit.mark();
        var count = countInPlace();
        return count <= 0 && transit.hasMovedSince(mark) ? 1 : count;
    }

    /** Returns an upper bound of {@link #recount} without taking a lock. */
    public long countAtMost() {
        return arrivedSinceRecount.get() + getMessageCount();
    }

    /** Returns the {@link MessageCount}, and makes {@link #countAtMost} exact again. */
    public synchronized long recount() {
        var arrived = arrivedSinceRecount.get();
        var count = MessageCount.of(this);
        arrivedSinceRecount.addAndGet(-arrived);
        return count;
    }

    @Override
    public long heldCount() {
        // Without pages, the superclass also counts the delayed messages.
        return countInPlace()
                + purger.heldCount(super.getDeliveringCount())
                - (pageSubscription == null ? hidden.delayed() : 0);
    }

    private long countInPlace() {
        // For a queue without pages, the superclass count already excludes cleared messages.
        var gone = pageSubscription == null ? 0 : purger.heldCount(super.getDeliveringCount());
        return super.getMessageCount() + hidden.count() + quarantine.unpaged() - gone;
    }

    /**
     * Returns the number of messages in delivery, excluding those that are still held although the queue was cleared.
     */
    @Override
    public int getDeliveringCount() {
        var delivering = super.getDeliveringCount();
        return delivering - purger.heldCount(delivering);
    }

    @Override
    void beforeDeletion() throws Exception {
        receiver.close();
        purger.deleteWatermark();
    }
}
