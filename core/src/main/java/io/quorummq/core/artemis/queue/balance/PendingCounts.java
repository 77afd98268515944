/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.balance;

import io.quorummq.core.artemis.extension.TransactionProperty;
import java.util.HashMap;
import java.util.Map;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;

/** The sums that a transaction adds to counters when it commits. Its size does not depend on the number of messages. */
final class PendingCounts extends TransactionOperationAbstract {
    private static final int INDEX = TransactionProperty.PENDING_COUNTS.index();

    /** Guarded by the transaction, which Artemis locks while it calls its operations. */
    private final Map<Counter, Long> sums = new HashMap<>(2);

    /** A count of messages. Equal counters share one sum. */
    interface Counter {
        void add(long messages);
    }

    private PendingCounts() {}

    /** Adds to the counter when the transaction commits, or at once if there is none. */
    static void add(@Nullable Transaction tx, Counter counter, long messages) {
        if (tx == null) {
            counter.add(messages);
            return;
        }
        synchronized (tx) {
            if (tx.getProperty(INDEX) instanceof PendingCounts pending) {
                pending.sums.merge(counter, messages, Long::sum);
            } else {
                var first = new PendingCounts();
                first.sums.put(counter, messages);
                tx.putProperty(INDEX, first);
                tx.addOperation(first); // A transaction that has ended calls it at once.
            }
        }
    }

    @Override
    public void afterCommit(Transaction tx) {
        tx.putProperty(INDEX, null);
        sums.forEach(Counter::add);
    }

    @Override
    public void afterRollback(Transaction tx) {
        tx.putProperty(INDEX, null);
    }
}
