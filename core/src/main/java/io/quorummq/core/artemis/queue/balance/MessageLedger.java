/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.balance;

import io.quorummq.core.management.QueueBalance;
import io.quorummq.core.queue.MessageEnd;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperation;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;

/**
 * Counts the messages that enter and leave one queue, in memory only. A change in a transaction counts when that
 * commits. A move between the queue and a delay bucket counts as neither, so a message that is lost on the way is missed.
 */
public final class MessageLedger {
    private final BalancedQueue queue;
    private final Drops drops;
    private final AtomicLong initial = new AtomicLong();
    private final AtomicLong entered = new AtomicLong();
    private final PendingCounts.Counter arrivals = entered::addAndGet;
    private final EndCounts left = new EndCounts();

    /** The IDs of the copies that are on their way from a delay bucket. */
    private final Set<Long> returning = ConcurrentHashMap.newKeySet();

    /** The paged messages that have left, but that the count of the pages includes until that is durable. */
    private final AtomicLong leavingPages = new AtomicLong();

    private final TransactionOperation leftPage = new TransactionOperationAbstract() {
        @Override
        public void afterCommit(Transaction committed) {
            leavingPages.decrementAndGet();
        }
    };

    private volatile boolean isDeleted;

    public MessageLedger(BalancedQueue queue, Drops drops) {
        this.queue = queue;
        this.drops = drops;
    }

    /** Counts messages that were stored before the engine started. */
    public void found(long messages) {
        initial.addAndGet(messages);
    }

    /** Counts a message that is added to the queue's memory, unless it was counted when it was paged. */
    public void arrived(MessageReference ref) {
        if (!ref.isPaged()) {
            arrived(ref.getMessageID(), null);
        }
    }

    void arrived(long messageId, @Nullable Transaction tx) {
        if (returning.isEmpty() || !returning.remove(messageId)) {
            entered(1, tx);
        }
    }

    public void entered(long messages, @Nullable Transaction tx) {
        PendingCounts.add(tx, arrivals, messages);
    }

    /** Announces a copy that the transaction is about to route from a delay bucket, and that has entered before. */
    public void expectFromBucket(long messageId, Transaction tx) {
        returning.add(messageId);
        tx.addOperation(new TransactionOperationAbstract() {
            @Override
            public void afterRollback(Transaction rolledBack) {
                returning.remove(messageId);
            }
        });
    }

    /** Counts a message that is about to be acknowledged. The parameters are those of {@code Queue.acknowledge}. */
    public void acknowledging(
            @Nullable Transaction tx,
            MessageReference ref,
            AckReason reason,
            @Nullable ServerConsumer consumer,
            boolean delivering) {
        // A delivered message stays in a non-destructive queue, where an operator can remove it.
        var isMarked = ref.isInDelivery() && !queue.isNonDestructive();
        // Bridges and outboxes are not server consumers, and a bridge can acknowledge before the message is marked.
        var isByConsumer = consumer != null || (delivering && (tx == null || isMarked));
        var end = RemovalReasons.take(tx, ref, reason, isByConsumer);
        if (end != null && !(end == MessageEnd.ACKNOWLEDGED && queue.isNonDestructive())) {
            left(end, 1, tx);
        }
    }

    void leavingPage(Transaction tx) {
        leavingPages.incrementAndGet();
        tx.addOperation(leftPage);
    }

    /** Counts and traces a message that ends in a delay bucket. */
    public void leftBucket(MessageEnd end, Message message) {
        left(end, 1, null);
        drops.trace(end, queue.getAddress(), queue, message, null);
    }

    public void left(MessageEnd end, long messages, @Nullable Transaction tx) {
        var actual = end == MessageEnd.PURGED || end == MessageEnd.UNEXPLAINED ? causeOfPurge(end) : end;
        PendingCounts.add(tx, new Departures(this, actual), messages);
    }

    /** In these two states, Artemis purges the queue and also deletes the messages that return to it later. */
    private MessageEnd causeOfPurge(MessageEnd otherwise) {
        if (isDeleted) {
            return MessageEnd.QUEUE_DELETED;
        }
        // A new consumer can attach while Artemis deletes the messages of a rollback.
        var isByArtemis = otherwise == MessageEnd.UNEXPLAINED || queue.getConsumerCount() == 0;
        return queue.isPurgeOnNoConsumers() && isByArtemis ? MessageEnd.NO_CONSUMER : otherwise;
    }

    /** Records that the deletion of the queue has begun. */
    public void queueDeleted() {
        isDeleted = true;
    }

    public boolean isQueueDeleted() {
        return isDeleted;
    }

    /** Returns the balance, given the number of the queue's messages that the engine has found in delay buckets. */
    public QueueBalance balance(long foundInBuckets) {
        return new QueueBalance(
                initial.get() + foundInBuckets, entered.get(), left.snapshot(), queue.heldCount() - leavingPages.get());
    }

    private record Departures(MessageLedger ledger, MessageEnd end) implements PendingCounts.Counter {
        @Override
        public void add(long messages) {
            ledger.left.add(end, messages);
            if (end.isDrop() && messages > 0) {
                ledger.drops.add(end, ledger.queue.getName(), messages);
            }
        }
    }
}
