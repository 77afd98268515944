/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.balance;

import io.quorummq.core.queue.MessageEnd;
import java.util.concurrent.atomic.AtomicLongArray;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;

/** Counts the messages that one engine drops. */
public final class Drops {
    private final AtomicLongArray counts = new AtomicLongArray(MessageEnd.values().length);

    /** Records a message that no queue has stored. In an open transaction, it counts when that commits. */
    public void record(
            MessageEnd reason, SimpleString address, @Nullable Queue queue, Message message, @Nullable Transaction tx) {
        if (tx == null || tx.getState() == Transaction.State.COMMITTED) {
            counts.incrementAndGet(reason.ordinal());
            return;
        }
        tx.addOperation(new TransactionOperationAbstract() {
            @Override
            public void afterCommit(Transaction committed) {
                counts.incrementAndGet(reason.ordinal());
            }
        });
    }

    /** Returns the number of messages that were dropped for the reason since the engine started. */
    public long count(MessageEnd reason) {
        return counts.get(reason.ordinal());
    }
}
