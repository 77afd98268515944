/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.consumer;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.extension.UnacknowledgedMessages;
import io.quorummq.core.artemis.message.convert.IncomingBody;
import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.message.convert.StoredBody;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.routing.Undeliverable;
import io.quorummq.core.artemis.queue.routing.UnstoredMessages;
import io.quorummq.core.artemis.storage.EngineStorageManager;
import java.io.IOException;
import java.io.OutputStream;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.RefsOperation;
import org.apache.activemq.artemis.core.server.impl.ServerConsumerImpl;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionPropertyIndexes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a streamed message as a dead letter if its core consumer acknowledges it and closes before the whole body was sent.
 * The application cannot have read it.
 */
public final class UnreadBodyPlugin implements ActiveMQServerConsumerPlugin {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadBodyPlugin.class);
    private static final String REASON = "the consumer closed before it had read the body";

    private final ActiveMQServer server;

    public UnreadBodyPlugin(ActiveMQServer server) {
        this.server = server;
    }

    @Override
    public void beforeCloseConsumer(ServerConsumer consumer, boolean failed) {
        var stream = consumer instanceof ServerConsumerImpl ? ArtemisFields.CONSUMER_STREAM.get(consumer) : null;
        if (stream == null || consumer.isBrowseOnly() || consumer.getQueue().isNonDestructive()) {
            return;
        }
        var ref = (MessageReference) ArtemisFields.STREAM_REFERENCE.get(stream);
        if (UnacknowledgedMessages.of(consumer).contains(ref)) {
            return;
        }
        var session = server.getSessionByID(consumer.getSessionName());
        var tx = session == null ? null : session.getCurrentTransaction();
        var isUncommitted = tx != null
                && tx.getProperty(TransactionPropertyIndexes.REFS_OPERATION) instanceof RefsOperation acknowledged
                && acknowledged.getListOnConsumer(consumer.getID()).contains(ref);
        // The transaction of a failed session is about to be rolled back.
        if (!isUncommitted || !failed) {
            keep(consumer, ref, isUncommitted ? tx : null);
        }
    }

    private void keep(ServerConsumer consumer, MessageReference ref, @Nullable Transaction tx) {
        var queue = consumer.getQueue();
        try {
            var message = ref.getMessage();
            MessageCopier.exemptFromDiskLimit(message);
            if (((LargeServerMessage) message).getStorageManager() instanceof EngineStorageManager) {
                store(queue, message, tx);
                return;
            }
            // The body of another shard's message is in a temporary file, where its copies would be too.
            IncomingBody.routeAsLarge(server.getStorageManager(), message, file -> copyBody(message, file), copy -> {
                store(queue, copy, tx);
                UnstoredMessages.deleteBody(copy);
                return RoutingStatus.OK;
            });
        } catch (Exception e) {
            LOG.error("Queue {}: message {} is lost, because {}", queue.getName(), ref.getMessageID(), REASON, e);
        }
    }

    private static void copyBody(Message message, OutputStream file) throws IOException {
        try (var body = StoredBody.openStored(message)) {
            body.transferTo(file);
        }
    }

    private void store(Queue queue, Message message, @Nullable Transaction tx) throws Exception {
        var deadLetters = DeadLetters.of(server);
        var why = new Undeliverable(QueueAddress.destinationOf(queue), REASON, false, false);
        if (!deadLetters.storeInstead(queue, message, REASON, tx)
                && !deadLetters.storeUndeliverableCopy(message, why, tx)) {
            throw new IllegalStateException("no dead-letter queue accepts it");
        }
    }
}
