/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.transaction.ResourceManager;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperation;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.core.transaction.TransactionPropertyIndexes;
import org.apache.activemq.artemis.utils.RunnableEx;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps {@code auto-delete-queues} from deleting a queue while messages are on their way to it. Artemis marks an empty
 * queue as swept in one scan and deletes it in the next, but counts a message only after its commit.
 */
public final class AutoDeleteGuard implements SendStep {
    private static final Logger LOG = LoggerFactory.getLogger(AutoDeleteGuard.class);

    private static final long ALL_QUEUES = -1;

    /** The IDs of the unfinished transactions that have sent to each queue, by queue ID. */
    private final Map<Long, Set<Long>> senders = new HashMap<>();

    private final Set<Long> deleting = new HashSet<>();

    /** False during the scan at the start, which deletes queues without marking them first. */
    private boolean hasRemovedMark;

    /** Protects the queues of the prepared transactions. Must be called after they are loaded, before the first scan. */
    public void load(ResourceManager resources) {
        for (var xid : resources.getPreparedTransactions()) {
            var tx = resources.getTransaction(xid);
            tx.getAllOperations().stream()
                    .map(TransactionOperation::getRelatedMessageReferences)
                    .filter(Objects::nonNull)
                    .flatMap(List::stream)
                    .forEach(ref -> protect(ref.getQueue(), tx));
            // A loaded transaction does not know the queues of its paged and delayed messages.
            if (tx.getProperty(TransactionPropertyIndexes.PAGE_TRANSACTION) != null && addSender(ALL_QUEUES, tx)) {
                tx.addOperation(new Release(null));
            }
        }
    }

    /** Protects the queues of the message. If a deletion has begun, it skips a subscription, and fails for another queue. */
    @Override
    public void beforeStore(Message message, RoutingContext context) throws SendRejectedException {
        var tx = context.getTransaction();
        for (var queue : MessageRouter.queuesOf(context)) {
            if (isAtRisk(queue, tx) && !protect(queue, tx)) {
                if (queue.getRoutingType() == RoutingType.ANYCAST) {
                    throw new SendRejectedException(
                            "queue " + queue.getName() + " is being deleted",
                            ActiveMQExceptionType.QUEUE_DOES_NOT_EXIST);
                }
                var others = MessageRouter.queuesOf(context);
                others.remove(queue);
                context.clear().setReusable(false);
                others.forEach(other -> context.addQueue(other.getAddress(), other));
            }
        }
    }

    /** An XA branch can outlast whatever suspends the automatic deletion now, such as a pause. */
    private static boolean isAtRisk(Queue queue, @Nullable Transaction tx) {
        var mayBeDeleted = tx == null ? queue.isSwept() : tx.getXid() != null || queue.isAutoDelete();
        return mayBeDeleted && isDeletedOnlyIfEmpty(queue);
    }

    private static boolean isDeletedOnlyIfEmpty(Queue queue) {
        return queue.getAutoDeleteMessageCount() == 0;
    }

    /** Returns false if it is too late. */
    private boolean protect(Queue queue, @Nullable Transaction tx) {
        synchronized (this) {
            if (deleting.contains(queue.getID())
                    || (queue.isSwept() && queue instanceof GateQueue gate && gate.isClosed())) {
                return false;
            }
            removeMark(queue);
            if (tx == null || !addSender(queue.getID(), tx)) {
                return true;
            }
        }
        tx.addOperation(new Release(queue));
        return true;
    }

    private synchronized boolean addSender(long queue, Transaction tx) {
        return senders.computeIfAbsent(queue, first -> new HashSet<>()).add(tx.getID());
    }

    private void removeMark(Queue queue) {
        hasRemovedMark |= queue.isSwept();
        queue.setSwept(false);
    }

    /** Runs the automatic deletion of a queue, unless messages are on their way to it. */
    public void delete(Queue queue, RunnableEx deletion) throws Exception {
        if (isDeletedOnlyIfEmpty(queue) && !beginDeletion(queue)) {
            LOG.info(
                    "Queue {} is not removed, because an unfinished send or transaction may add messages to it",
                    queue.getName());
            return;
        }
        try {
            deletion.run();
        } finally {
            synchronized (this) {
                deleting.remove(queue.getID());
            }
        }
    }

    private synchronized boolean beginDeletion(Queue queue) {
        return !senders.containsKey(ALL_QUEUES)
                && !senders.containsKey(queue.getID())
                && (queue.isSwept() || !hasRemovedMark)
                && deleting.add(queue.getID());
    }

    /** Ends the protection of one queue, or of all. Without the mark, the messages have a scan period to be counted. */
    private final class Release extends TransactionOperationAbstract {
        private final @Nullable Queue queue;

        Release(@Nullable Queue queue) {
            this.queue = queue;
        }

        @Override
        public void afterCommit(Transaction tx) {
            synchronized (AutoDeleteGuard.this) {
                if (queue != null) {
                    removeMark(queue);
                }
                senders.computeIfPresent(
                        queue == null ? ALL_QUEUES : queue.getID(),
                        (same, open) -> open.remove(tx.getID()) && open.isEmpty() ? null : open);
            }
        }

        @Override
        public void afterRollback(Transaction tx) {
            afterCommit(tx);
        }
    }
}
