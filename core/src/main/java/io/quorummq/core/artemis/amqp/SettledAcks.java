/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.amqp;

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
 * The acknowledgements of one consumer that its client has settled, and so does not wait for: those of one read share a
 * transaction, which goes to the disks with the next send. For the connection's thread, but {@link #commit}.
 */
final class SettledAcks {
    private static final Logger LOG = LoggerFactory.getLogger(SettledAcks.class);
    private static final String NO_REFERENCE = "AMQ229027";

    private final AMQPConnectionContext connection;
    private final AMQPSessionCallback session;
    private final Runnable afterRead = this::commit;
    private @Nullable Transaction open;

    SettledAcks(AMQPConnectionContext connection, AMQPSessionCallback session) {
        this.connection = connection;
        this.session = session;
    }

    void add(ServerConsumer consumer, Message message) throws Exception {
        if (open == null) {
            open = new Shared(session.getStorageManager()).setAsync(true);
            connection.afterFlush(afterRead);
        }
        consumer.individualAcknowledge(open, message.getMessageID());
    }

    /** Does nothing on another thread than the connection's, which does it at the end of its read. */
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

    /** An acknowledgement whose message is gone has written nothing, and must not undo the others. */
    private static final class Shared extends TransactionImpl {
        Shared(StorageManager storage) {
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
