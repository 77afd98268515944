/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.extension.SendStep;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.Interceptor;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionSendMessage;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.utils.collections.TypedProperties;
import org.jspecify.annotations.Nullable;

/**
 * Rejects core and OpenWire messages that are unsafe to decode. An interceptor sees a message before it is decoded, but can only
 * close the connection, after which a client would send the message again. So it removes the unsafe part and marks the message,
 * and the send then fails with an error.
 */
public final class UnsafeMessageInterceptor implements Interceptor, SendStep {
    /** The property that holds the reason. */
    public static final SimpleString REJECTED = SimpleString.of("QMQ_UNSAFE_ENCODING");

    @Override
    public boolean intercept(Packet packet, RemotingConnection connection) {
        if (packet instanceof SessionSendMessage send && send.getMessage() instanceof CoreMessage message) {
            try {
                CoreEncodingValidator.checkProperties(message);
            } catch (UnsafeEncodingException e) {
                markRejected(message, String.valueOf(e.getMessage()));
            } catch (IndexOutOfBoundsException e) {
                markRejected(message, "the properties are malformed");
            }
        }
        return true;
    }

    private static void markRejected(CoreMessage message, String reason) {
        ArtemisFields.CORE_PROPERTIES.setVolatile(message, new TypedProperties());
        message.putStringProperty(REJECTED, reason);
    }

    @Override
    public void beforeSend(ServerSession session, @Nullable Transaction tx, Message message, SimpleString address)
            throws ActiveMQException {
        if (message instanceof CoreMessage && message.containsProperty(REJECTED)) {
            reject(tx, String.valueOf(message.getObjectProperty(REJECTED)));
        }
    }

    /** Fails the send of an unsafe message, and its transaction. */
    public static void reject(@Nullable Transaction tx, String reason) throws ActiveMQException {
        var error = rejection(reason);
        if (tx != null) {
            tx.markAsRollbackOnly(error);
        }
        throw error;
    }

    /** Returns the error for the producer of an unsafe message. */
    public static ActiveMQException rejection(String reason) {
        return new ActiveMQException("The message is rejected: " + reason, ActiveMQExceptionType.ILLEGAL_STATE);
    }
}
