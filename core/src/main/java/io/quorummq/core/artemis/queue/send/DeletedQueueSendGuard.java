/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.extension.TransactionProperty;
import io.quorummq.core.artemis.queue.GateQueue;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.transaction.xa.XAException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.exception.ActiveMQXAException;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a send from being confirmed if its queue was deleted while the message was being sent. Artemis would still
 * add the message to the deleted queue, where it is lost. In that case, a JMS or AMQP transaction is rolled back and
 * stores nothing in any queue.
 */
public final class DeletedQueueSendGuard implements SendStep {
    private static final int PROPERTY = TransactionProperty.TARGET_QUEUES.index();

    @Override
    public void beforeSend(ServerSession session, @Nullable Transaction tx, Message message, SimpleString address) {
        if (tx != null && tx.getProperty(PROPERTY) == null) {
            var targets = new TargetQueues();
            tx.putProperty(PROPERTY, targets);
            tx.addOperation(targets);
        }
    }

    /** Records the target queues of a transactional send. Must run before a delayed message is diverted to a bucket. */
    @Override
    public void beforeStore(Message message, RoutingContext context) {
        var tx = context.getTransaction();
        if (tx != null && tx.getProperty(PROPERTY) instanceof TargetQueues targets) {
            context.getContexListing().values().forEach(queues -> {
                queues.getDurableQueues().forEach(queue -> targets.add(queue, message));
                queues.getNonDurableQueues().forEach(queue -> targets.add(queue, message));
            });
        }
    }

    /** Checks the target queues of a send outside a client transaction, whose message is stored by now. */
    @Override
    public void afterStore(Message message, RoutingContext context, RoutingStatus result) throws ActiveMQException {
        var tx = context.getTransaction();
        if (result != RoutingStatus.OK || (tx != null && tx.getState() != Transaction.State.COMMITTED)) {
            return;
        }
        for (var queues : context.getContexListing().values()) {
            for (var queue : queues.getDurableQueues()) {
                requireOpen(queue);
            }
        }
    }

    /** Throws if the queue has been deleted. Must be called after the message was added to the queue. */
    public static void requireOpen(Queue queue) throws ActiveMQNonExistentQueueException {
        if (isDeleted(queue)) {
            throw new ActiveMQNonExistentQueueException("queue " + queue.getName() + " was deleted");
        }
    }

    /**
     * Returns whether the queue was deleted. Subscription queues and temporary reply queues are excluded, because no
     * consumer is left to miss the message.
     */
    private static boolean isDeleted(Queue queue) {
        return queue instanceof GateQueue gate
                && gate.isClosed()
                && !gate.isTemporary()
                && gate.getRoutingType() == RoutingType.ANYCAST;
    }

    /** The queues that a transaction has sent to, each with the ID of its first delayed message. */
    private static final class TargetQueues extends TransactionOperationAbstract {
        private static final long NONE = Long.MAX_VALUE;

        private final Map<Long, Queue> queues = new LinkedHashMap<>();
        private long latest = NONE;
        private final Map<Long, Long> delayed = new LinkedHashMap<>();

        void add(Queue queue, Message message) {
            if (queue.getID() != latest) {
                latest = queue.getID();
                queues.putIfAbsent(latest, queue);
            }
            if (message.hasScheduledDeliveryTime()) {
                delayed.putIfAbsent(latest, message.getMessageID());
            }
        }

        @Override
        public void beforePrepare(Transaction tx) throws Exception {
            check(tx);
        }

        /**
         * Checks the queues unless the transaction is prepared. A prepared transaction counts as committed at the time
         * of the prepare, so its messages were deleted along with the queue.
         */
        @Override
        public void beforeCommit(Transaction tx) throws Exception {
            if (tx.getState() != Transaction.State.PREPARED) {
                check(tx);
            }
        }

        private void check(Transaction tx) throws Exception {
            for (var queue : queues.values()) {
                if (isDeleted(queue)) {
                    refuse(tx, "queue " + queue.getName() + " was deleted");
                }
                // A cleared queue discards delayed messages based on their IDs.
                if (queue instanceof GateQueue gate
                        && delayed.getOrDefault(queue.getID(), NONE) < gate.clearedBelow()) {
                    refuse(tx, "queue " + queue.getName() + " was cleared");
                }
            }
        }

        private static void refuse(Transaction tx, String reason) throws Exception {
            var text = reason + " after this transaction had sent to it, so the transaction was rolled back";
            tx.rollback();
            throw tx.getXid() == null
                    ? new ActiveMQException(text, ActiveMQExceptionType.TRANSACTION_ROLLED_BACK)
                    : new ActiveMQXAException(XAException.XA_RBROLLBACK, text);
        }
    }
}
