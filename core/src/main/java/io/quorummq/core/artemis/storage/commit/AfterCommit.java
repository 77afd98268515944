/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.commit;

import io.quorummq.core.artemis.storage.StorageCallback;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.jspecify.annotations.Nullable;

/** Defers work until a change is durable. */
public final class AfterCommit {
    private AfterCommit() {}

    /**
     * Runs one of the two callbacks when the transaction ends. Without a transaction, runs one of them when all writes
     * of this thread are durable or have failed.
     */
    public static void run(StorageManager storage, @Nullable Transaction tx, Runnable done, Runnable undone) {
        if (tx != null && tx.getState() != Transaction.State.COMMITTED) {
            tx.addOperation(new TransactionOperationAbstract() {
                @Override
                public void afterCommit(Transaction committed) {
                    done.run();
                }

                @Override
                public void afterRollback(Transaction rolledBack) {
                    undone.run();
                }
            });
            return;
        }
        storage.afterCompleteOperations(new StorageCallback(done, (code, text) -> undone.run()));
    }
}
