/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.message.OpenWire;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.BaseInterceptor;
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
    static final SimpleString REJECTED = SimpleString.of("QMQ_UNSAFE_ENCODING");

    private final Optional<OpenWireMessageValidator> openWire;

    /**
     * Creates the interceptor.
     *
     * @param inflatedBytesMax the maximum decompressed size of an OpenWire message body
     */
    public UnsafeMessageInterceptor(long inflatedBytesMax) {
        openWire = OpenWireMessageValidator.ifInstalled((int) Math.min(inflatedBytesMax, Integer.MAX_VALUE / 2));
    }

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

    /** Checks an OpenWire command. Must be called for every command before Artemis processes it. */
    public void interceptOpenWire(Object command) throws ReflectiveOperationException {
        if (openWire.isPresent()) {
            openWire.get().check(command);
        }
    }

    /** Returns the interceptor that detaches large OpenWire bodies. It must follow those of users, which may read them. */
    public Optional<BaseInterceptor<?>> bodyDetacher() {
        return openWire.flatMap(validator -> OpenWire.interceptor((command, connection) -> {
            validator.detachBody(command);
            return true;
        }));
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
