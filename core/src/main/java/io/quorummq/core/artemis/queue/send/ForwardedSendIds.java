/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.message.MessageEncoding;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.qpid.proton.amqp.Symbol;
import org.jspecify.annotations.Nullable;

/**
 * Removes a duplicate id that the JMS adapter has generated from the message of any other client. That client has received
 * the message and sends it on, so an address that knows the id must not discard it. The adapter replaces such ids itself.
 */
public final class ForwardedSendIds implements SendStep {
    private static final SimpleString GENERATED = SimpleString.of("qmq-send:");
    private static final Symbol CONNECTION_PROPERTY = Symbol.valueOf("quorummq-send-ids");

    @Override
    public void beforeSend(ServerSession session, @Nullable Transaction tx, Message message, SimpleString address) {
        if (isGenerated(message.getDuplicateProperty()) && !generatesIds(session)) {
            message.removeProperty(Message.HDR_DUPLICATE_DETECTION_ID);
            MessageEncoding.update(message);
        }
    }

    private static boolean isGenerated(@Nullable Object id) {
        return id instanceof SimpleString core
                ? core.startsWith(GENERATED)
                : id instanceof String amqp && amqp.startsWith(GENERATED.toString());
    }

    private static boolean generatesIds(ServerSession session) {
        if (!(session.getRemotingConnection() instanceof ActiveMQProtonRemotingConnection amqp)) {
            return false;
        }
        var properties = amqp.getAmqpConnection().getHandler().getConnection().getRemoteProperties();
        return properties != null && properties.containsKey(CONNECTION_PROPERTY);
    }
}
