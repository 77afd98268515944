/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.queue.EngineQueue;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.storage.commit.AfterCommit;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.transaction.ResourceManager;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperation;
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

    private final ActiveMQServer server;

    /** The queues of each unfinished transaction. The keys are weak, because Artemis abandons some after a failure. */
    private final Map<Transaction, Set<Queue>> targets = new WeakHashMap<>();

    private final Set<Queue> deleting = newQueueSet();

    public AutoDeleteGuard(ActiveMQServer server) {
        this.server = server;
    }

    /** A queue equals a deleted one of the same name. */
    private static Set<Queue> newQueueSet() {
        return Collections.newSetFromMap(new IdentityHashMap<>(2));
    }

    /** Protects the queues of the prepared transactions. Must be called after they are loaded, before the first scan. */
    public void load(ResourceManager resources) {
        Set<Queue> all = null;
        for (var xid : resources.getPreparedTransactions()) {
            var tx = resources.getTransaction(xid);
            if (tx.getProperty(TransactionPropertyIndexes.PAGE_TRANSACTION) == null) {
                tx.getAllOperations().stream()
                        .map(TransactionOperation::getRelatedMessageReferences)
                        .filter(Objects::nonNull)
                        .flatMap(List::stream)
                        .forEach(ref -> protect(ref.getQueue(), tx));
            } else {
                // A loaded transaction does not know the queues of its paged and delayed messages.
                all = all == null ? allAtRisk() : all;
                synchronized (this) {
                    targets.put(tx, all);
                }
                releaseAtEnd(tx);
            }
        }
    }

    private Set<Queue> allAtRisk() {
        var queues = newQueueSet();
        server.getPostOffice().getAllBindings().forEach(binding -> {
            if (binding.getBindable() instanceof Queue queue && isDeletedIfEmpty(queue)) {
                queues.add(queue);
            }
        });
        return queues;
    }

    /** Protects the queues of the message. If a deletion has begun, it skips an unused subscription, and fails for another queue. */
    @Override
    public void beforeStore(Message message, RoutingContext context) throws SendRejectedException {
        var tx = context.getTransaction();
        for (var listed : context.getContexListing().values()) {
            if (!protectAll(listed.getDurableQueues(), tx) || !protectAll(listed.getNonDurableQueues(), tx)) {
                leaveOutDeleted(context);
                return;
            }
        }
    }

    private boolean protectAll(List<Queue> queues, @Nullable Transaction tx) {
        for (var i = 0; i < queues.size(); i++) {
            if (!protect(queues.get(i), tx)) {
                return false;
            }
        }
        return true;
    }

    private void leaveOutDeleted(RoutingContext context) throws SendRejectedException {
        var queues = MessageRouter.queuesOf(context);
        context.clear().setReusable(false);
        for (var queue : queues) {
            if (protect(queue, context.getTransaction())) {
                context.addQueue(queue.getAddress(), queue);
            } else if (queue.getRoutingType() == RoutingType.ANYCAST || queue.getConsumerCount() > 0) {
                throw new SendRejectedException(
                        "queue " + queue.getName() + " is being deleted", ActiveMQExceptionType.QUEUE_DOES_NOT_EXIST);
            }
        }
    }

    /** A transaction can outlast whatever suspends the automatic deletion now, so only the settings count. */
    private static boolean isDeletedIfEmpty(Queue queue) {
        return (queue instanceof EngineQueue pausable ? pausable.hasAutoDeleteSetting() : queue.isAutoDelete())
                && queue.getAutoDeleteMessageCount() == 0;
    }

    /** Returns false if it is too late. */
    private boolean protect(Queue queue, @Nullable Transaction tx) {
        if ((tx == null && !queue.isSwept()) || !isDeletedIfEmpty(queue)) {
            return true;
        }
        synchronized (this) {
            if (deleting.contains(queue) || (queue.isSwept() && queue instanceof GateQueue gate && gate.isClosed())) {
                return false;
            }
            queue.setSwept(false);
            if (tx == null) {
                return true;
            }
            var isKnown = targets.containsKey(tx);
            targets.computeIfAbsent(tx, first -> newQueueSet()).add(queue);
            if (isKnown) {
                return true;
            }
        }
        // A transaction holds its own lock while it calls its operations.
        releaseAtEnd(tx);
        return true;
    }

    /** Runs the automatic deletion of a queue, unless messages are on their way to it. */
    public void delete(Queue queue, RunnableEx deletion) throws Exception {
        if (!server.isActive()) {
            // The scan at the start does not mark its queues, so the deletion would not be recognized as automatic.
            queue.setSwept(true);
        }
        if (isDeletedIfEmpty(queue) && !beginDeletion(queue)) {
            LOG.info(
                    "Queue {} is not removed, because an unfinished send or transaction may add messages to it",
                    queue.getName());
            return;
        }
        try {
            deletion.run();
        } finally {
            synchronized (this) {
                deleting.remove(queue);
            }
        }
    }

    private synchronized boolean beginDeletion(Queue queue) {
        return queue.isSwept()
                && targets.values().stream().noneMatch(queues -> queues.contains(queue))
                && deleting.add(queue);
    }

    private void releaseAtEnd(Transaction tx) {
        Runnable release = () -> release(tx);
        AfterCommit.run(server.getStorageManager(), tx, release, release);
    }

    /** Ends the protection by a transaction. Without the mark, its messages have a scan period to be counted. */
    private synchronized void release(Transaction tx) {
        targets.getOrDefault(tx, Set.of()).forEach(queue -> queue.setSwept(false));
        targets.remove(tx);
    }
}
