/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.storage.StorageOperation;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperation;
import org.apache.activemq.artemis.core.transaction.TransactionPropertyIndexes;
import org.apache.activemq.artemis.protocol.amqp.proton.transaction.ProtonTransactionImpl;

/**
 * Rolls back the work of a transaction that is marked rollback-only, leaving it empty and still marked. Its memory is
 * released immediately, and its client is told the reason when it commits. Artemis alone would either keep the memory
 * until then, or lose the reason and even report a successful XA prepare.
 */
final class EarlyRollback {
    private EarlyRollback() {}

    /**
     * Rolls back the transaction's work. No message may be sent or acknowledged in the transaction concurrently. For
     * AMQP, call this on the connection's thread.
     */
    static void perform(ActiveMQServer server, Transaction tx) throws Exception {
        var storage = server.getStorageManager();
        var operation = new StorageOperation(server);
        var storageLock = storage.closeableReadLock();
        try (operation;
                storageLock) {
            synchronized ((Object) ArtemisFields.TRANSACTION_LOCK.get(tx)) {
                if (tx.getState() != Transaction.State.ROLLBACK_ONLY) {
                    return; // The client has already completed the transaction.
                }
                if (tx instanceof ProtonTransactionImpl amqp) {
                    amqp.getDeliveries()
                            .values()
                            .forEach(delivery -> delivery.getA().settle());
                    amqp.getDeliveries().clear();
                }
                var operations = tx.getAllOperations();
                var kept = operations.stream()
                        .filter(EarlyRollback::runsAtTransactionEnd)
                        .toList();
                operations.removeIf(EarlyRollback::runsAtTransactionEnd);
                ArtemisFields.TRANSACTION_OPERATIONS.set(tx, operations);
                try {
                    tx.rollback();
                } finally {
                    tx.setState(Transaction.State.ROLLBACK_ONLY);
                    kept.forEach(tx::addOperation);
                }
                // Acknowledgements that are still in flight start a new journal transaction.
                ArtemisFields.TRANSACTION_ID.set(tx, storage.generateID());
                ArtemisFields.TRANSACTION_IS_STORED.set(tx, false);
                for (var index = 1; index <= TransactionPropertyIndexes.ADD_MESSAGE; index++) {
                    tx.putProperty(index, null);
                }
            }
        }
    }

    /**
     * Returns whether an operation must wait for the real end of the transaction. OpenWire's operations make the
     * connection forget the transaction's id.
     */
    private static boolean runsAtTransactionEnd(TransactionOperation operation) {
        return operation instanceof OpenTransaction
                || operation.getClass().getName().contains(".OpenWireConnection$");
    }
}
