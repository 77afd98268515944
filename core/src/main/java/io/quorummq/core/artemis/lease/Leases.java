/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.lease;

import io.quorummq.core.artemis.gate.Gate;
import io.quorummq.core.visibility.Lease;
import io.quorummq.core.visibility.VisibilityTable;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.journal.IOCompletion;
import org.apache.activemq.artemis.core.persistence.impl.journal.OperationContextImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leases of one queue: what its table says, its journal says too. */
public final class Leases {
    private static final Logger LOG = LoggerFactory.getLogger(Leases.class);
    private final Queue queue;
    private final Gate gate;
    private final LeaseLimits limits;
    private final ActiveMQServer server;
    private final RandomGenerator random;
    private final VisibilityTable<MessageReference> table;
    private final LeaseJournal journal;
    private final Map<Long, MessageReference> reloaded = new HashMap<>();

    /** @param random where receipt handles come from */
    public Leases(Queue queue, Gate gate, LeaseLimits limits, ActiveMQServer server, RandomGenerator random) {
        this.queue = queue;
        this.gate = gate;
        this.limits = limits;
        this.server = server;
        this.random = random;
        this.table = gate.table();
        this.journal = new LeaseJournal(server.getStorageManager());
    }

    public Gate gate() {
        return gate;
    }

    /**
     * Hides a message under a new lease and counts the receive.
     *
     * @param sync whether the caller waits for this record; true for the last one of a batch
     */
    public Lease grant(MessageReference ref, long visibilityMillis, boolean sync, IOCompletion completion)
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
                known.map(Lease::firstReceived).filter(first -> first > 0).orElse(now));
        // first, because after an exception the message goes back to the queue
        journal.store(queue.getID(), lease, known.isEmpty(), sync, completion);
        ref.incrementDeliveryCount();
        ref.setInDelivery(false);
        table.lease(ref, Gate.bytes(ref), lease);
        gate.ring();
        return lease;
    }

    private long newRecord() {
        return server.getStorageManager().generateID();
    }

    /** Positive, so that its decimal text is that of a uint64 as well. */
    private long newHandle() {
        return random.nextLong(1, Long.MAX_VALUE);
    }

    /** How many of these messages, from the first on, may be leased. */
    public int fit(List<MessageReference> refs) {
        return limits.fit(table, refs.stream().mapToLong(Gate::bytes));
    }

    /** Whether no message may be leased now, be it as small as it may. */
    public boolean areFull() {
        return limits.fit(table, LongStream.of(1)) == 0;
    }

    /** Takes the message that this handle owns off its lease, to be deleted. */
    public Optional<MessageReference> take(long handle) {
        return table.take(handle, gate.now());
    }

    /** The lease of this handle, if it was loaded and its message has not been read from its page since. */
    public Optional<Lease> claimUnread(long handle) {
        return table.claimUnread(handle, gate.now());
    }

    /** Notes the count, and the delay if there is one, of a message that a JMS or AMQP consumer gave back. */
    public void remember(MessageReference ref, long delayMillis) throws Exception {
        var known = table.lease(ref.getMessageID());
        if (delayMillis == 0 && known.map(Lease::receiveCount).orElse(0) == ref.getDeliveryCount()) {
            return; // prefetched and given back unseen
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
        table.remember(lease);
        // as Artemis stores the count of a message in memory: who is told that the roll-back is done may rely on it
        journal.store(queue.getID(), lease, known.isEmpty(), true, waiting());
    }

    /** Who waits for what is stored: the caller's operation, or, where there is none, the end of the roll-back. */
    private static IOCompletion waiting() {
        var operation = OperationContextImpl.getContext();
        return operation != null ? operation : GivenBack.ofThisThread();
    }

    /** Has a message that this transaction stores in the queue go on with the count that it had before it was delayed. */
    public void restore(Transaction tx, Message stored, int deliveries, long firstReceived) throws Exception {
        var lease = new Lease(
                newRecord(), stored.getMessageID(), stored.isPaged(), Lease.NO_HANDLE, 0, deliveries, firstReceived);
        journal.store(tx.getID(), queue.getID(), lease);
        tx.setContainsPersistent();
        table.remember(lease); // before the message can come out
        tx.addOperation(new TransactionOperationAbstract() {
            @Override
            public void afterRollback(Transaction rolledBack) {
                table.forget(lease.messageId());
            }
        });
    }

    /** The message is gone, and its lease with it: now, or with this transaction. */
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

    /** A prepared transaction, which is read from the journal, has acknowledged the message. */
    public void reacknowledged(Transaction tx, MessageReference ref) {
        var known = table.lease(ref.getMessageID());
        // a receive that is rolled back counts, and the journal does not know of this one
        var received = known.map(Lease::receiveCount).orElse(0);
        ref.setDeliveryCount(1 + Math.max(ref.getDeliveryCount(), received));
        ref.setInDelivery(true); // as it counts from here on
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

    /** Remembers what was read from the journal; later records of a message replace earlier ones. */
    public void load(Lease lease) {
        table.load(lease, gate.now());
    }

    /** Notes a message that was read from the journal, if it has a lease. */
    public void reloaded(MessageReference ref) {
        if (table.lease(ref.getMessageID()).isPresent()) {
            reloaded.put(ref.getMessageID(), ref);
        }
    }

    /** Runs once the journal was read: counts that the loader overwrote, and leases without a message. */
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

    /** The messages of the journal that have a lease; asked once. */
    public Collection<MessageReference> takeReloaded() {
        var leased = List.copyOf(reloaded.values());
        reloaded.clear();
        return leased;
    }

    /** Drops a record that belongs to nothing any more. */
    public void deleteRecord(long recordId) {
        try {
            server.getStorageManager().deleteMapRecord(recordId, false);
        } catch (Exception e) {
            LOG.warn("Queue {}: failed to delete lease record {}", queue.getName(), recordId, e);
        }
    }
}
