/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.queue.GateQueue;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;

/**
 * The base class for broker faults that add a message to a queue that should not contain it, or should not contain it
 * again.
 */
abstract class ResendingFault extends BrokerFault {
    private final Duration later;
    private final boolean paged;
    private final Queue<Copy> copies = new ConcurrentLinkedQueue<>();

    /**
     * Creates the fault.
     *
     * @param later the delay after the message is selected, long enough for all operations on the original message
     *     to finish
     * @param paged whether the copy is routed through a page
     */
    ResendingFault(FaultInstruction order, BrokerFaultContext scene, Duration later, boolean paged) {
        super(order, scene);
        this.later = later;
        this.paged = paged;
    }

    final boolean isPaged() {
        return paged;
    }

    /** Schedules a copy of the message to be sent after the delay. */
    final void repeat(Message message) {
        copies.add(new Copy(context().copy(message), System.nanoTime() + later.toNanos()));
    }

    /** Schedules a copy once the transaction ends with the given outcome, or immediately if there is no transaction. */
    final void repeatAfter(TransactionEnd end, Message message, @Nullable Transaction tx) {
        if (tx == null) {
            repeat(message);
            return;
        }
        var copy = context().copy(message);
        tx.addOperation(new TransactionOperationAbstract() {
            @Override
            public void afterCommit(Transaction committed) {
                ended(TransactionEnd.COMMIT);
            }

            @Override
            public void afterRollback(Transaction rolledBack) {
                ended(TransactionEnd.ROLLBACK);
            }

            private void ended(TransactionEnd how) {
                if (how == end) {
                    copies.add(new Copy(copy, System.nanoTime() + later.toNanos()));
                }
            }
        });
    }

    @Override
    final void act(GateQueue queue) throws Exception {
        if (isDone()) {
            return;
        }
        if (paged && !BrokerFaultContext.isPaging(queue)) {
            BrokerFaultContext.startPaging(queue);
        }
        var first = copies.peek();
        if (first != null && System.nanoTime() - first.dueNanos >= 0) {
            context().send(first.message);
            markInjected(first.message);
        }
    }

    /** The outcome of a transaction. */
    enum TransactionEnd {
        COMMIT,
        ROLLBACK
    }

    private record Copy(Message message, long dueNanos) {}
}
