/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.lease;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.queue.gate.VisibilityGate;
import io.quorummq.core.visibility.Lease;
import io.quorummq.core.visibility.VisibilityTable;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.journal.IOCompletion;
import org.apache.activemq.artemis.core.persistence.impl.journal.DummyOperationContext;
import org.apache.activemq.artemis.core.persistence.impl.journal.OperationContextImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the leases of one queue, which hide received messages until they are deleted or their visibility timeout
 * ends. It keeps the in-memory table of hidden messages and the journal consistent.
 */
public final class LeaseManager {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseManager.class);
    private final Queue queue;
    private final VisibilityGate gate;
    private final LeaseLimits limits;
    private final ActiveMQServer server;
    private final RandomGenerator random;
    private final VisibilityTable<MessageReference> table;
    private final LeaseJournal journal;
    private final Map<Long, MessageReference> reloaded = new HashMap<>();

    /**
     * Creates the leases of a queue.
     *
     * @param random the source of receipt handles
     */
    public LeaseManager(
            Queue queue,
            VisibilityGate gate,
            LeaseLimits limits,
            ActiveMQServer server,
            RandomGenerator random,
            FeatureLevel level) {
        this.queue = queue;
        this.gate = gate;
        this.limits = limits;
        this.server = server;
        this.random = random;
        this.table = gate.table();
        this.journal = new LeaseJournal(server.getStorageManager(), level);
    }

    public VisibilityGate gate() {
        return gate;
    }

    /**
     * Hides a message under a new lease and increments its receive count.
     *
     * @param sync whether the caller waits for this record; true for the last record of a batch
     */
    public Lease grant(
            MessageReference ref, long visibilityMillis, boolean limitsAttempts, boolean sync, IOCompletion completion)
            throws Exception {
        var now = gate.now();
        var known = table.lease(ref.getMessageID());
        var lease = new Lease(
                known.map(Lease::recordId).orElseGet(this::newRecord),
                ref.getMessageID(),
                ref.isPaged(),
                newHandle(),
                now + visibilityMillis,
                ref.getDeliveryCount() + 1,
                known.map(Lease::firstReceived).filter(first -> first > 0).orElse(now),
                limitsAttempts);
        // Store first, because the message returns to the queue if this throws.
        journal.store(queue.getID(), lease, known.isEmpty(), sync, completion);
        ref.incrementDeliveryCount();
        ref.setInDelivery(false);
        table.lease(ref, VisibilityGate.bytes(ref), lease);
        gate.scheduleWakeUp();
        return lease;
    }

    private long newRecord() {
        return server.getStorageManager().generateID();
    }

    /** Returns a random receipt handle. It is positive, so that its decimal form is also a valid uint64. */
    public long newHandle() {
        return random.nextLong(1, Long.MAX_VALUE);
    }

    /** Returns how many of these messages, starting with the first, can be leased. */
    public int leasableCount(List<MessageReference> refs) {
        return limits.leasableCount(table, refs.stream().mapToLong(VisibilityGate::bytes));
    }

    /** Returns whether a lease limit is reached, so that no message of any size can be leased. */
    public boolean areFull() {
        return limits.leasableCount(table, LongStream.of(1)) == 0;
    }

    /** Removes and returns the message leased under this handle, so that it can be deleted. */
    public Optional<MessageReference> take(long handle) {
        return table.take(handle, gate.now());
    }

    /**
     * Gives the lease of this handle a new deadline and owner, and returns whether the handle was valid at the given
     * time. The message need not have been read from its page.
     */
    @SuppressWarnings("try") // The lock is held but not otherwise referenced.
    public boolean change(long handle, long now, UnaryOperator<Lease> change, IOCompletion completion)
            throws Exception {
        // Holding the table's monitor keeps a concurrent delete from removing the record before it is updated. The
        // storage lock comes first, as it does for callers that use the table during a storage operation.
        try (var lock = server.getStorageManager().closeableReadLock()) {
            synchronized (table) {
                var changed = table.leaseOwnedBy(handle, now).map(change);
                if (changed.isEmpty()) {
                    return false;
                }
                journal.store(queue.getID(), changed.get(), false, true, completion);
                table.replace(changed.get());
            }
        }
        gate.scheduleWakeUp();
        return true;
    }

    /**
     * Claims the lease with this handle if it was loaded from the journal and its message has not been read from its
     * page yet.
     */
    public Optional<Lease> claimUnread(long handle) {
        return table.claimUnread(handle, gate.now());
    }

    /** Records the delivery count and any redelivery delay of a message that a JMS or AMQP consumer has released. */
    public void remember(MessageReference ref, long delayMillis) throws Exception {
        var known = table.lease(ref.getMessageID());
        if (delayMillis == 0 && known.map(Lease::receiveCount).orElse(0) == ref.getDeliveryCount()) {
            return; // The message was only prefetched, so nothing has changed.
        }
        var now = gate.now();
        var lease = new Lease(
                known.map(Lease::recordId).orElseGet(this::newRecord),
                ref.getMessageID(),
                ref.isPaged(),
                Lease.NO_HANDLE,
                delayMillis > 0 ? now + delayMillis : 0,
                ref.getDeliveryCount(),
                known.map(Lease::firstReceived).orElse(now));
        table.updateLease(lease);
        // Store the count durably, as Artemis does for unpaged messages, so that a client can rely on it once the
        // rollback is confirmed.
        journal.store(queue.getID(), lease, known.isEmpty(), true, currentCompletion());
    }

    /** Ends the redelivery delay of a message that is not hidden, if it has one. */
    public void endDelay(MessageReference ref) throws Exception {
        var known = table.lease(ref.getMessageID()).filter(lease -> lease.visibleAt() > gate.now());
        if (known.isPresent()) {
            var old = known.get();
            var lease = new Lease(
                    old.recordId(),
                    ref.getMessageID(),
                    ref.isPaged(),
                    Lease.NO_HANDLE,
                    0,
                    old.receiveCount(),
                    old.firstReceived());
            table.updateLease(lease);
            journal.store(queue.getID(), lease, false, false, DummyOperationContext.getInstance());
        }
    }

    /**
     * Returns the completion that waits for the write: the caller's operation context or, if there is none, the current
     * rollback.
     */
    private static IOCompletion currentCompletion() {
        var operation = OperationContextImpl.getContext();
        return operation != null ? operation : RollbackWrites.ofThisThread();
    }

    /**
     * Restores the delivery count that a message had before it was delayed, as part of the transaction that stores it
     * in the queue.
     */
    public void restore(Transaction tx, Message stored, int deliveries, long firstReceived) throws Exception {
        var lease = new Lease(
                newRecord(), stored.getMessageID(), stored.isPaged(), Lease.NO_HANDLE, 0, deliveries, firstReceived);
        journal.store(tx.getID(), queue.getID(), lease);
        tx.setContainsPersistent();
        table.updateLease(lease); // This must happen before the message can be delivered.
        tx.addOperation(new TransactionOperationAbstract() {
            @Override
            public void afterRollback(Transaction rolledBack) {
                table.forget(lease.messageId());
            }
        });
    }

    /** Deletes the lease of a removed message, either immediately or as part of the given transaction. */
    public void end(@Nullable Transaction tx, Lease lease) throws Exception {
        if (tx == null) {
            journal.delete(lease);
            table.forget(lease.messageId());
            return;
        }
        journal.delete(tx.getID(), lease);
        tx.setContainsPersistent();
        forgetAfterCommit(tx, lease);
    }

    /** Restores the state of a message that was acknowledged by a prepared transaction recovered from the journal. */
    public void reacknowledged(Transaction tx, MessageReference ref) {
        var known = table.lease(ref.getMessageID());
        // A rolled-back receive still counts, and the journal has no record of this one.
        var received = known.map(Lease::receiveCount).orElse(0);
        ref.setDeliveryCount(1 + Math.max(ref.getDeliveryCount(), received));
        ref.setInDelivery(true); // From now on the message counts as being in delivery.
        known.ifPresent(lease -> forgetAfterCommit(tx, lease));
    }

    private void forgetAfterCommit(Transaction tx, Lease lease) {
        tx.addOperation(new TransactionOperationAbstract() {
            @Override
            public void afterCommit(Transaction committed) {
                table.forget(lease.messageId());
            }
        });
    }

    /** Loads a lease from the journal. Later records for a message replace earlier ones. */
    public void load(Lease lease) {
        table.load(lease, gate.now());
    }

    /** Records a message that was loaded from the journal, if it has a lease. */
    public void reloaded(MessageReference ref) {
        if (table.lease(ref.getMessageID()).isPresent()) {
            reloaded.put(ref.getMessageID(), ref);
        }
    }

    /**
     * Finishes loading after the journal has been read. Restores the delivery counts that the loader overwrote, and
     * deletes leases that have no message.
     */
    public void loaded() {
        for (var lease : table.leases()) {
            var ref = reloaded.get(lease.messageId());
            if (ref != null) {
                ref.setDeliveryCount(Math.max(ref.getDeliveryCount(), lease.receiveCount()));
            }
        }
        var orphans = table.leases().stream()
                .filter(lease -> !lease.paged() && !reloaded.containsKey(lease.messageId()))
                .toList();
        for (var orphan : orphans) {
            table.forget(orphan.messageId());
            deleteRecord(orphan.recordId());
        }
        if (!orphans.isEmpty()) {
            LOG.info(
                    "Queue {}: deleted {} lease records whose messages no longer exist",
                    queue.getName(),
                    orphans.size());
        }
    }

    /** Returns and forgets the messages loaded from the journal that have a lease. */
    public Collection<MessageReference> takeReloaded() {
        var leased = List.copyOf(reloaded.values());
        reloaded.clear();
        return leased;
    }

    /** Deletes an orphaned lease record. */
    public void deleteRecord(long recordId) {
        try {
            server.getStorageManager().deleteMapRecord(recordId, false);
        } catch (Exception e) {
            LOG.warn(
                    "Queue {}: failed to delete lease record {}, which is no longer needed; it remains in the journal",
                    queue.getName(),
                    recordId,
                    e);
        }
    }
}
