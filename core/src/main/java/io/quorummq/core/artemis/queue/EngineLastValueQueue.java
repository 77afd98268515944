/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.message.convert.HeldAcknowledgement;
import io.quorummq.core.artemis.message.selector.PredicateMessageFilter;
import io.quorummq.core.artemis.message.unreadable.MessageProbe;
import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.queue.MessageEnd;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.utils.collections.NodeStoreFactory;
import org.jspecify.annotations.Nullable;

/** The last-value queue, which leaves its delayed messages to Artemis' scheduler. */
final class EngineLastValueQueue extends ReplacingQueue {

    EngineLastValueQueue(
            QueueConfiguration configuration,
            @Nullable Filter filter,
            @Nullable PageSubscription pages,
            ActiveMQServer server,
            GateQueueFactory factory,
            EngineContext context) {
        super(configuration, filter, pages, server, factory, context);
    }

    @Override
    public synchronized void addTail(MessageReference ref, boolean direct) {
        ledger.arrived(ref);
        if (!unreadRemovals().isDeleted(ref) && !quarantine.holdIfUnreadable(ref)) {
            super.addTail(ref, direct);
        }
    }

    /** Adds a message that returns or has become due. Artemis would put one that returns ahead of all others. */
    @Override
    public synchronized void addHead(MessageReference ref, boolean scheduling) {
        if (quarantine.holdIfUnreadable(ref)) {
            return;
        }
        var isDue = ref.getScheduledDeliveryTime() == 0;
        super.addHead(ref, scheduling && isDue);
        if (isReturning(ref) && isDue) {
            restorePlace(ref);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void restorePlace(MessageReference ref) {
        try (var all = messageReferences.iterator()) {
            while (all.hasNext()) {
                if (all.next() == ref) {
                    all.remove();
                    messageReferences.addSorted(ref, ref.getMessage().getPriority());
                    return;
                }
            }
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
        var readable = MessageProbe.readable(filter);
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
        if (HeldAcknowledgement.hold(tx, ref, reason, consumer)) {
            return;
        }
        ledger.acknowledging(tx, ref, reason, consumer, delivering);
        super.acknowledge(tx, ref, reason, consumer, delivering);
    }

    @Override
    boolean deleteIfCleared(MessageReference ref, boolean delivering) {
        return false; // Clearing this queue leaves the messages in delivery alone.
    }

    @Override
    boolean scheduleRedelivery(MessageReference ref, long delayMillis) throws Exception {
        var isInJournal = ref.isDurable() && isDurable() && !ref.isPaged();
        if (isInJournal) {
            server.getStorageManager().updateDeliveryCount(ref);
        }
        if (delayMillis > 0) {
            // Artemis' scheduler follows the machine's clock.
            ref.setScheduledDeliveryTime(InstantSource.system().millis() + delayMillis);
            if (isInJournal) {
                server.getStorageManager().updateScheduledDeliveryTime(ref);
            }
        }
        return true;
    }

    @Override
    public boolean sendMessageToDeadLetterAddress(long id) throws Exception {
        return departures.deadLetter(Selection.of(id)) > 0;
    }

    @Override
    public int sendMessagesToDeadLetterAddress(@Nullable Filter filter) throws Exception {
        return departures.deadLetter(Selection.of(filter));
    }

    @Override
    public boolean moveReference(long id, SimpleString target, Binding binding, boolean unique) throws Exception {
        return departures.moveOne(id, target, binding, unique);
    }

    @Override
    public int moveReferences(
            int batch, @Nullable Filter filter, SimpleString target, boolean unique, int count, Binding binding)
            throws Exception {
        return departures.move(Selection.of(filter, count), target, binding, unique);
    }

    @Override
    public int retryMessages(@Nullable Filter filter, @Nullable Integer count) throws Exception {
        return departures.retry(Selection.of(filter, count));
    }

    @Override
    public boolean copyReference(long id, SimpleString target, Binding binding) throws Exception {
        return departures.copy(id, target, binding);
    }

    @Override
    public boolean changeReferencePriority(long id, byte priority) throws Exception {
        return changeReferencesPriority(new PredicateMessageFilter(message -> message.getMessageID() == id), priority)
                > 0;
    }

    /**
     * Lets Artemis match only on the pages, which it reads without the monitor, so that it keeps those messages in memory with
     * their new priority. It would drop the delayed messages that match.
     */
    @Override
    public int changeReferencesPriority(@Nullable Filter filter, byte priority) throws Exception {
        var wanted = MessageProbe.readable(filter);
        var changed = new AtomicInteger();
        var changing = new PredicateMessageFilter(message -> {
            if (!wanted.match(message)) {
                return false;
            }
            message.setPriority(priority);
            changed.incrementAndGet();
            return !Thread.holdsLock(this);
        });
        super.changeReferencesPriority(changing, priority);
        return changed.get();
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

    /** The message count of this queue leaves out the messages that are on their way out, and that may yet return. */
    @Override
    public boolean isAutoDelete() {
        return (getConsumerCount() > 0 || getDeliveringCount() == 0) && super.isAutoDelete();
    }
}
