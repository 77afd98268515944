/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPSessionCallback;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches the acknowledgements that an AMQP consumer has already settled and therefore does not wait for. The
 * acknowledgements from one socket read share a transaction, which is flushed to disk with the next send. All methods
 * except {@link #commit} must be called on the connection's thread.
 */
final class SettledAckBatcher {
    private static final Logger LOG = LoggerFactory.getLogger(SettledAckBatcher.class);
    /** Artemis' code for an acknowledgement of a missing message, which must not roll back the rest of its batch. */
    private static final String NO_REFERENCE = "AMQ229027";

    private final AMQPConnectionContext connection;
    private final AMQPSessionCallback session;
    private final Runnable afterRead = this::commit;
    private @Nullable Transaction open;

    SettledAckBatcher(AMQPConnectionContext connection, AMQPSessionCallback session) {
        this.connection = connection;
        this.session = session;
    }

    void add(ServerConsumer consumer, Message message) throws Exception {
        if (open == null) {
            open = new AckBatchTransaction(session.getStorageManager()).setAsync(true);
            connection.afterFlush(afterRead);
        }
        consumer.individualAcknowledge(open, message.getMessageID());
    }

    /**
     * Commits the pending acknowledgements. Does nothing on any thread other than the connection's, which commits them
     * at the end of its read.
     */
    void commit() {
        if (!connection.isHandler() || open == null) {
            return;
        }
        var ending = open;
        open = null;
        var before = session.recoverContext();
        try {
            ending.commit();
        } catch (Exception e) {
            LOG.warn("Failed to commit acknowledgements; the messages will be redelivered: {}", e.toString());
        } finally {
            session.resetContext(before);
        }
    }

    /**
     * A transaction that ignores the failed acknowledgement of a message that no longer exists. Such an acknowledgement
     * has written nothing and must not roll back the others.
     */
    private static final class AckBatchTransaction extends TransactionImpl {
        AckBatchTransaction(StorageManager storage) {
            super(storage);
        }

        @Override
        public void markAsRollbackOnly(ActiveMQException reason) {
            if (!String.valueOf(reason.getMessage()).startsWith(NO_REFERENCE)) {
                super.markAsRollbackOnly(reason);
            }
        }
    }
}
