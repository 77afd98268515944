/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.commit.XaBranches;
import io.quorummq.core.artemis.convert.Attempts;
import io.quorummq.core.artemis.deadletter.DeadLetterSource;
import io.quorummq.core.artemis.deadletter.DeadLetters;
import io.quorummq.core.artemis.deadletter.QueueRules;
import io.quorummq.core.artemis.delay.DelayEngine;
import io.quorummq.core.artemis.gate.Gate;
import io.quorummq.core.artemis.gate.HiddenMessages;
import io.quorummq.core.artemis.gate.PlaceJournal;
import io.quorummq.core.artemis.lease.GivenBack;
import io.quorummq.core.artemis.lease.Leases;
import io.quorummq.core.artemis.message.BodySize;
import io.quorummq.core.artemis.trace.QueueTrace;
import io.quorummq.core.artemis.trace.TraceEngine;
import io.quorummq.core.artemis.trace.Traced;
import io.quorummq.core.visibility.Lease;
import io.quorummq.core.visibility.VisibilityTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.Pair;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.QueueFactory;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.jspecify.annotations.Nullable;

/**
 * A queue with one gate: whether a message may be seen now is asked here and nowhere else, for consumers of every
 * protocol. Leases, delays and redelivery delays all keep a message back until its time on the cluster's clock; Artemis'
 * own schedule, which goes by the wall clock and persists nothing of a paged message, is never used.
 * Messages under a lease are not in delivery as Artemis understands it, so that they do not stop the reading of pages.
 */
public final class GateQueue extends QueueImpl implements Traced, DeadLetterSource {
    private final ActiveMQServer server;
    private final VisibilityTable<MessageReference> table;
    private final QueueRules rules;
    private final DueMessages due;
    private final Gate gate;
    private final Leases leases;
    private final HiddenMessages hidden;
    private final Clearing clearing;
    private final ClearedMessages cleared;
    private final Purge purge;
    private final Removals removals;
    private final Redelivery redelivery;
    private final Receiver receiver;
    private final QueueTrace trace;
    private final NonDurableArrivals arrivals = new NonDurableArrivals();
    private volatile boolean closed;

    GateQueue(
            QueueConfiguration configuration,
            @Nullable Filter filter,
            @Nullable PageSubscription pages,
            ActiveMQServer server,
            QueueFactory factory,
            EngineContext context,
            XaBranches branches) {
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
        this.rules = context.rulesAt(getAddress());
        this.trace = context.part(TraceEngine.class).traceOf(this, rules::isTraced);
        this.table = new VisibilityTable<>(rules.tenant().hidden());

        var storage = server.getStorageManager();
        var places = new PlaceJournal(this, storage);
        var delays = context.part(DelayEngine.class);
        this.due = new DueMessages(this, context, delays, places);
        this.gate = new Gate(this, table, rules, places, context.clock(), context.alarm(server, this, due::release));
        this.leases = new Leases(this, gate, context.leaseLimits(rules), server, context.random());
        this.hidden = new HiddenMessages(this, table, delays);
        this.clearing = new Clearing(this, storage);
        this.cleared = new ClearedMessages(this, storage);
        this.purge = new Purge(this, storage, delays, clearing, cleared, branches);
        var deadLetters = new DeadLetters(server, context.clock());
        this.removals = new Removals(this, rules, deadLetters);
        this.redelivery = new Redelivery(this, rules, deadLetters, leases, delays, server, context);
        this.receiver = new Receiver(this, server, new BodySize(context.budget()));
    }

    public QueueRules rules() {
        return rules;
    }

    @Override
    public QueueTrace trace() {
        return trace;
    }

    public Gate gate() {
        return gate;
    }

    public VisibilityTable<MessageReference> table() {
        return table;
    }

    public Leases leases() {
        return leases;
    }

    public DueMessages due() {
        return due;
    }

    public Clearing clearing() {
        return clearing;
    }

    Purge purge() {
        return purge;
    }

    public HiddenMessages hidden() {
        return hidden;
    }

    public Removals removals() {
        return removals;
    }

    public Receiver receiver() {
        return receiver;
    }

    /** How many messages may be seen now, those on pages included; approximate while messages move. */
    public long activeCount() {
        return Math.max(0, getMessageCount() - table.leased() - hidden.delayed() - getDeliveringCount());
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
        if (isDurable() || ref.isPaged()) {
            super.addTail(ref, direct);
        } else {
            arrivals.arrive(() -> super.addTail(ref, direct));
        }
    }

    /** Every new message, and every message that is read from a page. */
    @Override
    protected boolean scheduleIfPossible(MessageReference ref) {
        if (gate.isDeleted(ref) || gate.hideUntilCommitted(ref)) {
            return true;
        }
        if (!gate.hide(ref) && !gate.holdIfItLeaves(ref)) {
            return false;
        }
        if (!ref.isPaged()) {
            incrementMesssagesAdded();
        }
        reloadSequence(ref);
        hidden.loaded(ref);
        return true;
    }

    /** Every message of the journal, when the engine starts. */
    @Override
    public synchronized void reload(MessageReference ref) {
        leases.reloaded(ref);
        if (gate.hide(ref, due.loadedAsOf(ref))) {
            hidden.loaded(ref);
            reloadSequence(ref);
            if (!ref.isPaged()) {
                incrementMesssagesAdded();
            }
        } else {
            super.reload(ref);
        }
    }

    @Override
    public synchronized void addSorted(MessageReference ref, boolean scheduling) {
        if (!purge.endIfCleared(ref, false) && (scheduling || !gate.hideAgain(ref)) && new Ring(this).admits(ref)) {
            super.addSorted(ref, true);
        }
    }

    /** Also the end of a roll-back, which is answered next. */
    @Override
    public void addSorted(List<MessageReference> refs, boolean scheduling) {
        super.addSorted(refs, scheduling);
        if (!scheduling) {
            GivenBack.awaitThoseOfThisThread();
        }
    }

    @Override
    public void addHead(MessageReference ref, boolean scheduling) {
        if (scheduling || !gate.hideAgain(ref)) {
            super.addHead(ref, true);
        }
    }

    @Override
    public synchronized void cancel(MessageReference ref, long timeBase) throws Exception {
        var result = checkRedelivery(ref, timeBase, false);
        if (result.getA()) {
            addSorted(ref, false);
            resetAllIterators();
        } else if (!result.getB()) {
            decDelivering(ref);
        }
    }

    /** Every acknowledgement, expiry, move and kill passes here: the lease goes with the message. */
    @Override
    public void acknowledge(
            @Nullable Transaction tx,
            MessageReference ref,
            AckReason reason,
            @Nullable ServerConsumer consumer,
            boolean delivering)
            throws Exception {
        var lease = table.isEmpty() || isNonDestructive() ? Optional.<Lease>empty() : table.lease(ref.getMessageID());
        if (lease.isPresent() && ref.isPaged() && tx == null) {
            var own = new TransactionImpl(server.getStorageManager());
            acknowledge(own, ref, reason, consumer, delivering);
            own.commit();
            return;
        }
        var leaving = trace.leaving(ref, reason, consumer);
        // in this order: after a crash between the two the record is an orphan, which loading drops
        super.acknowledge(tx, ref, reason, consumer, delivering);
        if (lease.isPresent()) {
            leases.end(tx, lease.get());
        }
        leaving.ifPresent(event -> trace.left(tx, event));
    }

    /** An acknowledgement of a prepared transaction, read from the journal; the lease record is in it already. */
    @Override
    public void reacknowledge(Transaction tx, MessageReference ref) throws Exception {
        super.reacknowledge(tx, ref);
        leases.reacknowledged(tx, ref);
    }

    /** Takes messages off the queue, whose rest stays as it is; where it {@code stops}, only up to the first that is not wanted. */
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
     * Artemis destroys a message that was delivered too often where no dead-letter queue takes it; here it stays.
     *
     * @return first: whether the message returns to the queue; second: whether it was moved
     */
    @Override
    public Pair<Boolean, Boolean> checkRedelivery(MessageReference ref, long timeBase, boolean ignoreDelay)
            throws Exception {
        if (getQueueConfiguration().isInternal()) {
            return super.checkRedelivery(ref, timeBase, ignoreDelay);
        }
        var returns = !purge.endIfCleared(ref, true) && redelivery.returns(ref, ignoreDelay);
        if (returns) {
            decDelivering(ref);
        }
        return new Pair<>(returns, !returns);
    }

    /** A message that cannot be delivered has its consumer cut off, and what was fetched before it has nothing to do with that. */
    @Override
    public void errorProcessing(Consumer consumer, Throwable reason, MessageReference ref) {
        if (consumer instanceof ServerConsumer client) {
            Attempts.blame(client, ref);
        }
        super.errorProcessing(consumer, reason, ref);
    }

    @Override
    public boolean sendMessageToDeadLetterAddress(long id) throws Exception {
        return redelivery.givingUp(() -> super.sendMessageToDeadLetterAddress(id));
    }

    @Override
    public int sendMessagesToDeadLetterAddress(Filter filter) throws Exception {
        return redelivery.givingUp(() -> super.sendMessagesToDeadLetterAddress(filter));
    }

    /** What a consumer rejects, be it in a transaction as by OpenWire, or an administrator gives up. */
    @Override
    public boolean sendToDeadLetterAddress(@Nullable Transaction tx, MessageReference ref) throws Exception {
        if (tx == null || !redelivery.isGivingUp()) {
            return purge.endIfCleared(ref, true) || redelivery.reject(ref);
        }
        redelivery.requireDeadLetters(ref);
        givesUp(ref, "by an administrator");
        return super.sendToDeadLetterAddress(tx, ref);
    }

    @Override
    public void givesUp(MessageReference ref, String detail) {
        removals.noteDeadLetter(ref, detail);
    }

    /** To the queue that Artemis makes for the dead letters of this one alone. */
    boolean sendToOwnDeadLetterQueue(MessageReference ref) throws Exception {
        givesUp(ref, Redelivery.reason(ref));
        return super.sendToDeadLetterAddress(null, ref);
    }

    /** Also what a core client found too old when it came to it. */
    @Override
    public void expire(MessageReference ref, @Nullable ServerConsumer consumer, boolean delivering) throws Exception {
        if (!purge.endIfCleared(ref, delivering)) {
            super.expire(ref, consumer, delivering);
        }
    }

    @Override
    public int deleteMatchingReferences(int flushLimit, @Nullable Filter filter, AckReason reason) throws Exception {
        return purge.delete(filter, reason, paced -> super.deleteMatchingReferences(flushLimit, paced, reason));
    }

    @Override
    public void postAcknowledge(MessageReference ref, AckReason reason, boolean delivering) {
        super.postAcknowledge(ref, reason, delivering);
        cleared.ended(ref);
    }

    @Override
    public synchronized @Nullable MessageReference removeReferenceWithID(long id) throws Exception {
        var found = table.takeMessage(id);
        return found.isPresent() ? found.get() : super.removeReferenceWithID(id);
    }

    /** Also one that is kept back or waits in a bucket; the queue is not locked while buckets are read. */
    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public boolean deleteReference(long id) throws Exception {
        return purge.deleteKeptBack(id)
                || DepageLock.takenFirst(this, () -> super.deleteReference(id))
                || hidden.deleteInBucket(id);
    }

    /** The queue is not locked meanwhile. */
    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public List<MessageReference> getScheduledMessages() {
        return hidden.firstDelayed();
    }

    @Override
    public long getMessageCount() {
        // without pages those that were cleared are not in the first
        var gone = pageSubscription == null ? 0 : cleared.count(super.getDeliveringCount());
        return super.getMessageCount() + hidden.count() - gone;
    }

    /** Without those that somebody has though the queue was cleared. */
    @Override
    public int getDeliveringCount() {
        var delivering = super.getDeliveringCount();
        return delivering - cleared.count(delivering);
    }

    @Override
    public int getScheduledCount() {
        return Math.toIntExact(Math.min(Integer.MAX_VALUE, hidden.delayed()));
    }

    /** Whether the queue is being deleted and takes no more messages: else its deletion would run after its senders. */
    public boolean isClosed() {
        return closed;
    }

    /** Does nothing. Only Artemis' MQTT protocol calls it, on any queue for which it fails to create a consumer. */
    @Override
    public void deleteQueue() {}

    @Override
    public void deleteQueue(boolean removeConsumers) throws Exception {
        closed = true;
        receiver.close();
        clearing.forget();
        super.deleteQueue(removeConsumers);
    }
}
