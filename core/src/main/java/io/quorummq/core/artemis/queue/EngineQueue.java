/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.message.convert.DeliveryPermit;
import io.quorummq.core.artemis.message.selector.FilterCorrector;
import io.quorummq.core.artemis.queue.balance.BalancedQueue;
import io.quorummq.core.artemis.queue.balance.MessageLedger;
import io.quorummq.core.artemis.queue.deadletter.QueueRules;
import io.quorummq.core.artemis.storage.paging.ReadAheadOverhead;
import org.apache.activemq.artemis.api.core.Pair;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ScheduledDeliveryHandler;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * What both kinds of queue share: the operator's pause, a {@link Quarantine}, a ledger, linear-time selectors, and a
 * {@link DepartureHandler} that decides how a message leaves. Artemis' own expiry and dead-lettering are replaced,
 * because they route under the queue's monitor.
 */
public abstract class EngineQueue extends QueueImpl implements BalancedQueue, DeliveryPermit.Source, ReadAheadOverhead {
    final ActiveMQServer server;
    final QueueRules rules;
    final Quarantine quarantine;
    final MessageLedger ledger;
    final DepartureHandler departures;
    final boolean isPausedByEngine;
    private final SeenMessages seen;
    private final UnreadRemovals unreadRemovals = new UnreadRemovals(this);
    private final QueueRetries retries;
    private final ConsumerAdmission admission = new ConsumerAdmission(this);
    private volatile boolean isPausedByOperator;

    volatile @Nullable FirstMessage knownFirst;
    private volatile boolean closed;

    EngineQueue(
            QueueConfiguration configuration,
            @Nullable Filter filter,
            @Nullable PageSubscription pages,
            ActiveMQServer server,
            GateQueueFactory factory,
            EngineContext context) {
        super(
                configuration,
                filter,
                pages == null ? null : pages.getPagingStore(),
                pages,
                server.getScheduledPool(),
                server.getPostOffice(),
                server.getStorageManager(),
                server.getAddressSettingsRepository(),
                server.getExecutorFactory().getExecutor(),
                server,
                factory);
        this.server = server;
        this.isPausedByEngine = context.pauses(configuration);
        this.rules = context.rulesAt(getAddress());
        this.retries = new QueueRetries(this, context.random());
        this.departures = new DepartureHandler(this, rules, server, context);
        this.quarantine = new Quarantine(this, server, context);
        this.ledger = new MessageLedger(this, context.drops());
        this.seen = context.part(SeenEngine.class).add(this);
    }

    /** Deletes a message that was outside the queue when the queue was cleared, and returns whether it did. */
    abstract boolean deleteIfCleared(MessageReference ref, boolean delivering);

    /**
     * Stores the delivery count of a released message, and the end of its delay if it has one.
     *
     * @return false if the message waits elsewhere, so that it must not be added to the queue
     */
    abstract boolean scheduleRedelivery(MessageReference ref, long delayMillis) throws Exception;

    public Quarantine quarantine() {
        return quarantine;
    }

    @Override
    public MessageLedger ledger() {
        return ledger;
    }

    public UnreadRemovals unreadRemovals() {
        return unreadRemovals;
    }

    @Override
    public SeenMessages seen() {
        return seen;
    }

    public QueueRetries retries() {
        return retries;
    }

    @Override
    public boolean offer(ServerConsumer consumer, MessageReference ref) {
        return retries.offer(consumer, ref);
    }

    @Override
    public void acknowledge(
            @Nullable Transaction tx,
            MessageReference ref,
            AckReason reason,
            @Nullable ServerConsumer consumer,
            boolean delivering)
            throws Exception {
        super.acknowledge(tx, ref, reason, consumer, delivering);
        retries.onSettled();
    }

    /** Returns Artemis' scheduler, which is empty unless the queue keeps its delayed messages there. */
    ScheduledDeliveryHandler scheduler() {
        return scheduledDeliveryHandler;
    }

    /**
     * Waits for a running page read, and adds the messages that have arrived to the list. Only Artemis' operations can do
     * this, so it runs one that stops before the first message.
     */
    public void pollArrivals() throws Exception {
        super.retryMessages(null, 0);
    }

    /** Stops counting a message that was removed through the iterator. The caller must hold the monitor. */
    @Override
    public void refRemoved(MessageReference ref) {
        super.refRemoved(ref);
    }

    @Override
    public void incDelivering(MessageReference ref) {
        seen.delivering(ref);
        super.incDelivering(ref);
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public void cancel(MessageReference ref, long timeBase) throws Exception {
        departures.cancel(ref, false);
    }

    @Override
    public Pair<Boolean, Boolean> checkRedelivery(MessageReference ref, long timeBase, boolean ignoreDelay)
            throws Exception {
        return departures.checkRedelivery(ref, ignoreDelay);
    }

    @Override
    public boolean sendToDeadLetterAddress(@Nullable Transaction tx, MessageReference ref) throws Exception {
        return departures.reject(ref);
    }

    @Override
    public void expire(MessageReference ref, @Nullable ServerConsumer consumer, boolean delivering) throws Exception {
        departures.expire(ref, consumer, delivering);
    }

    @Override
    public void expireReferences(@Nullable Runnable done) {
        departures.scanExpired(done);
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public boolean expireReference(long id) throws Exception {
        return departures.expire(Selection.of(id)) > 0;
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public int expireReferences(@Nullable Filter filter) throws Exception {
        return departures.expire(Selection.of(filter));
    }

    @Override
    public void addConsumer(Consumer consumer) throws Exception {
        FilterCorrector.applyToConsumer(consumer, this);
        admission.admit(consumer, () -> super.addConsumer(consumer));
        seen.consumerAdded(consumer);
        if (consumer instanceof ServerConsumer) {
            retries.onConsumerAdded();
        }
    }

    @Override
    public void setFilter(@Nullable Filter filter) {
        FilterCorrector.applyToRoute(filter);
        super.setFilter(filter);
    }

    /**
     * Changes the operator's pause in memory. It is separate from Artemis' own and from that of a rewind. Deliveries start
     * again only when the queue is also resumed.
     */
    public void setPausedByOperator(boolean isPaused) {
        isPausedByOperator = isPaused;
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public boolean isPaused() {
        return isPausedByOperator || isPausedByEngine || departures.holdsDeliveries() || super.isPaused();
    }

    /** Returns the setting itself, whereas {@code isAutoDelete} is false while a pause or a count suspends the deletion. */
    public boolean hasAutoDeleteSetting() {
        return super.isAutoDelete();
    }

    /** A paused queue is not auto-deleted, because the next message would create it again without the pause. */
    @Override
    public boolean isAutoDelete() {
        return !isPausedByOperator && !isPausedByEngine && super.isAutoDelete();
    }

    /**
     * Returns whether the queue is being deleted. Such a queue accepts no more messages, because its deletion might
     * otherwise never catch up with its producers.
     */
    public boolean isClosed() {
        return closed;
    }

    /** Does nothing. Only Artemis' MQTT protocol calls it, on any queue for which it fails to create a consumer. */
    @Override
    public void deleteQueue() {}

    @Override
    public void deleteQueue(boolean removeConsumers) throws Exception {
        closed = true;
        ledger.queueDeleted();
        beforeDeletion();
        try {
            super.deleteQueue(false);
        } finally {
            if (removeConsumers) {
                admission.disconnectAll();
            }
        }
    }

    /** Runs when the queue has been closed, before Artemis deletes its messages. */
    void beforeDeletion() throws Exception {}

    @Override
    public void close() throws Exception {
        admission.close();
        super.close();
    }
}
