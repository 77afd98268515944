/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.message.convert.DeliveryPermit;
import io.quorummq.core.artemis.message.selector.FilterCorrector;
import io.quorummq.core.artemis.message.selector.PredicateMessageFilter;
import io.quorummq.core.artemis.queue.balance.BalancedQueue;
import io.quorummq.core.artemis.queue.balance.MessageLedger;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.storage.paging.ReadAheadOverhead;
import io.quorummq.core.queue.MessageEnd;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.Pair;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.LastValueQueue;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.utils.collections.LinkedListIterator;
import org.apache.activemq.artemis.utils.collections.NodeStoreFactory;
import org.jspecify.annotations.Nullable;

/** Extends Artemis' last-value queue with the operator's pause, a quarantine, safe moves and linear-time selectors. */
final class EngineLastValueQueue extends LastValueQueue
        implements PausableQueue, QuarantiningQueue, DeliveryPermit.Source, BalancedQueue, ReadAheadOverhead {
    private final Quarantine quarantine;
    private final MoveGuard moves;
    private final ActiveMQServer server;
    private final MessageLedger ledger;
    private final SeenMessages seen;
    private final boolean isPausedByEngine;
    private volatile boolean isPausedByOperator;

    EngineLastValueQueue(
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
                factory.postOffice(),
                server.getStorageManager(),
                server.getAddressSettingsRepository(),
                server.getExecutorFactory().getExecutor(),
                server,
                factory);
        this.isPausedByEngine = context.pauses(configuration);
        this.server = server;
        this.moves = new MoveGuard(this, server, InstantSource.system());
        this.quarantine = new Quarantine(this, server, context);
        this.ledger = new MessageLedger(this, context.drops());
        this.seen = context.part(SeenEngine.class).add(this);
    }

    @Override
    public Quarantine quarantine() {
        return quarantine;
    }

    @Override
    public MessageLedger ledger() {
        return ledger;
    }

    @Override
    public SeenMessages seen() {
        return seen;
    }

    @Override
    public synchronized void addTail(MessageReference ref, boolean direct) {
        ledger.arrived(ref);
        if (!quarantine.holdIfUnreadable(ref)) {
            super.addTail(ref, direct);
        }
    }

    @Override
    public void addHead(MessageReference ref, boolean scheduling) {
        if (!quarantine.holdIfUnreadable(ref)) {
            super.addHead(ref, scheduling);
        }
    }

    @Override
    public synchronized void reload(MessageReference ref) {
        ledger.found(1);
        if (!quarantine.holdIfUnreadable(ref)) {
            super.reload(ref);
        }
    }

    @Override
    public synchronized @Nullable MessageReference removeReferenceWithID(long id) throws Exception {
        var found = quarantine.take(id);
        return found.isPresent() ? found.get().ref() : super.removeReferenceWithID(id);
    }

    @Override
    public int deleteMatchingReferences(int flushLimit, @Nullable Filter filter, AckReason reason) throws Exception {
        var discarded = new AtomicInteger();
        if (filter == null && getPageSubscription() != null) {
            DepageLock.runWithLock(this, () -> discarded.set(discardUnreadableOnPages()));
        }
        // Artemis would fail at an unreadable message that is still on its page.
        var readable = new PredicateMessageFilter(
                message -> quarantine.isReadable(message) && (filter == null || filter.match(message)));
        return RemovalReasons.during(
                        MessageEnd.PURGED, () -> super.deleteMatchingReferences(flushLimit, readable, reason))
                + (filter == null ? discarded.get() + quarantine.discardAll() : 0);
    }

    private int discardUnreadableOnPages() {
        var discarded = 0;
        try (var pages = getPageSubscription().iterator()) {
            while (pages.hasNext()) {
                var ref = pages.next();
                if (quarantine.holdIfUnreadable(ref)) {
                    pages.remove();
                    discarded += quarantine.discard(ref.getMessageID()) ? 1 : 0;
                }
            }
        } catch (Exception e) {
            throw new IllegalStateException("failed to delete the unreadable messages of queue " + getName(), e);
        }
        return discarded;
    }

    @Override
    public void acknowledge(
            @Nullable Transaction tx,
            MessageReference ref,
            AckReason reason,
            @Nullable ServerConsumer consumer,
            boolean delivering)
            throws Exception {
        if (!moves.takesOver(tx, ref, reason, consumer, delivering)) {
            ledger.acknowledging(tx, ref, reason, consumer, delivering);
            super.acknowledge(tx, ref, reason, consumer, delivering);
        }
    }

    /** Works like {@link GateQueue#checkRedelivery}. */
    @Override
    public Pair<Boolean, Boolean> checkRedelivery(MessageReference ref, long timeBase, boolean ignoreDelay)
            throws Exception {
        seen.released(ref);
        var attempts = server.getAddressSettingsRepository()
                .getMatch(getAddress().toString())
                .getMaxDeliveryAttempts();
        var deliveries = ref.getDeliveryCount();
        if (attempts <= 0 || deliveries < attempts || isInternalQueue()) {
            return super.checkRedelivery(ref, timeBase, ignoreDelay);
        }
        var deadLetters = DeadLetters.of(server);
        if (deadLetters.moveDelivered(this, ref, deadLetters.targets().of(this), DeadLetters.exhausted(ref))) {
            return new Pair<>(false, true);
        }
        // Artemis discards a message that has no attempt left.
        ref.setDeliveryCount(attempts - 1);
        try {
            return super.checkRedelivery(ref, timeBase, ignoreDelay);
        } finally {
            ref.setDeliveryCount(deliveries);
        }
    }

    /** Artemis would return the message without its key, and then delete it as replaced. */
    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public void cancel(MessageReference ref, long timeBase) throws Exception {
        if (checkRedelivery(ref, timeBase, false).getA() && !isNonDestructive()) {
            addSorted(List.of(ref), false);
        }
    }

    @Override
    public void incDelivering(MessageReference ref) {
        moves.beforeDelivery(ref);
        seen.delivering(ref);
        super.incDelivering(ref);
    }

    @Override
    public boolean sendMessageToDeadLetterAddress(long id) throws Exception {
        return moves.runForOne(Origin.OTHER, () -> super.sendMessageToDeadLetterAddress(id));
    }

    @Override
    public int sendMessagesToDeadLetterAddress(@Nullable Filter filter) throws Exception {
        return moves.run(Origin.OTHER, filter, super::sendMessagesToDeadLetterAddress);
    }

    @Override
    public boolean moveReference(long id, SimpleString target, Binding binding, boolean unique) throws Exception {
        return moves.runForOne(Origin.MOVE, () -> super.moveReference(id, target, binding, unique));
    }

    @Override
    public int moveReferences(
            int batch, @Nullable Filter filter, SimpleString target, boolean unique, int count, Binding binding)
            throws Exception {
        return moves.move(unique, filter, some -> super.moveReferences(batch, some, target, unique, count, binding));
    }

    @Override
    public int retryMessages(@Nullable Filter filter, @Nullable Integer count) throws Exception {
        return moves.run(Origin.RETRY, filter, some -> super.retryMessages(some, count));
    }

    @Override
    public boolean copyReference(long id, SimpleString target, Binding binding) throws Exception {
        return moves.runForOne(Origin.OTHER, () -> super.copyReference(id, target, binding));
    }

    @Override
    public boolean changeReferencePriority(long id, byte priority) throws Exception {
        return moves.runForOne(Origin.OTHER, () -> super.changeReferencePriority(id, priority));
    }

    @Override
    public int changeReferencesPriority(@Nullable Filter filter, byte priority) throws Exception {
        return moves.run(Origin.OTHER, filter, some -> super.changeReferencesPriority(some, priority));
    }

    @Override
    public LinkedListIterator<MessageReference> iterator() {
        return moves.keepingScheduled(super.iterator(), scheduledDeliveryHandler);
    }

    @Override
    public boolean sendToDeadLetterAddress(@Nullable Transaction tx, MessageReference ref) throws Exception {
        return moves.deadLetter(tx, ref);
    }

    @Override
    public long getMessageCount() {
        return super.getMessageCount() + quarantine.unpaged();
    }

    @Override
    public long heldCount() {
        return getMessageCount() + getDeliveringCount();
    }

    @Override
    public void reacknowledge(Transaction tx, MessageReference ref) throws Exception {
        super.reacknowledge(tx, ref);
        ledger.left(MessageEnd.ACKNOWLEDGED, 1, tx);
    }

    @Override
    public synchronized @Nullable MessageReference removeWithSuppliedID(
            String brokerId, long id, NodeStoreFactory<MessageReference> ids) {
        return RemovalReasons.stateRemovedAtSource(super.removeWithSuppliedID(brokerId, id, ids));
    }

    @Override
    public boolean deleteReference(long id) throws Exception {
        return RemovalReasons.during(MessageEnd.PURGED, () -> super.deleteReference(id));
    }

    @Override
    public long additionalReferences() {
        return quarantine.chargedToReadAhead();
    }

    @Override
    public void addConsumer(Consumer consumer) throws Exception {
        FilterCorrector.applyToConsumer(consumer, this);
        super.addConsumer(consumer);
        seen.consumerAdded(consumer);
    }

    @Override
    public void setFilter(@Nullable Filter filter) {
        FilterCorrector.applyToRoute(filter);
        super.setFilter(filter);
        // Artemis stores the configuration, and leaves the old filter in it.
        queueConfiguration.setFilterString(filter == null ? null : filter.getFilterString());
    }

    @Override
    public void setPausedByOperator(boolean isPaused) {
        isPausedByOperator = isPaused;
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public boolean isPaused() {
        return isPausedByOperator || isPausedByEngine || super.isPaused();
    }

    @Override
    public boolean hasAutoDeleteSetting() {
        return super.isAutoDelete();
    }

    @Override
    public boolean isAutoDelete() {
        return !isPausedByOperator && !isPausedByEngine && super.isAutoDelete();
    }

    /** Does nothing; see {@link GateQueue#deleteQueue()}. */
    @Override
    public void deleteQueue() {}

    @Override
    public void deleteQueue(boolean removeConsumers) throws Exception {
        ledger.queueDeleted();
        super.deleteQueue(removeConsumers);
    }
}
