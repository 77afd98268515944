/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.quorummq.core.artemis.extension.ClientConnections;
import io.quorummq.core.artemis.extension.Confirmation;
import io.quorummq.core.artemis.message.OpenWire;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.BaseInterceptor;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.management.CoreNotificationType;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.qpid.proton.amqp.transport.AmqpError;
import org.apache.qpid.proton.amqp.transport.ErrorCondition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recognizes the producers that would not learn of a rejection, and closes their connections. */
public final class UnconfirmedProducers {
    private static final Logger LOG = LoggerFactory.getLogger(UnconfirmedProducers.class);

    /** The OpenWire command that this thread has begun last. */
    private static final ThreadLocal<@Nullable WeakReference<Object>> COMMAND = new ThreadLocal<>();

    private static final ThreadLocal<@Nullable WeakReference<RemotingConnection>> CLIENT = new ThreadLocal<>();

    private UnconfirmedProducers() {}

    /** Must be called first for each message that a session of the core protocol sends. */
    public static void beginCoreSend(Message message) {
        CoreInput.beginSend(message);
    }

    /** Returns whether a core client sends a message that it has received from a broker. */
    public static boolean wasReceived(Message message) {
        return CoreInput.wasReceived(message);
    }

    /**
     * Returns the id that a forwarded message had on the broker from which it comes, if its sender may be a core bridge
     * without duplicate detection. Returns 0 otherwise.
     */
    public static long sourceIdOf(Message message) {
        return CoreInput.sourceIdOf(message);
    }

    /** Returns whether the client learns that the message, which it is sending, was rejected. */
    public static Confirmation confirmationOf(RemotingConnection connection, Message message) {
        var throttle = IncomingFlowControl.throttleOf(connection.getTransportConnection());
        return throttle == null ? Confirmation.AWAITED : throttle.input().confirmationOf(message);
    }

    /** Closes the connection, with the reason if its protocol has room for one. STOMP and MQTT do so by themselves. */
    public static void disconnect(ActiveMQServer server, RemotingConnection connection, String cause) {
        var isOpenWire = OpenWire.PROTOCOL.equals(connection.getProtocolName());
        var isCore = connection instanceof CoreRemotingConnection;
        var transport = connection.getTransportConnection();
        if (!(isCore || isOpenWire || connection instanceof ActiveMQProtonRemotingConnection)
                || !IncomingFlowControl.beginDisconnect(transport)) {
            return;
        }
        var reason = "a send without confirmation was rejected: " + cause;
        LOG.warn("Closing the connection from {}, because {}", connection.getRemoteAddress(), reason);
        if (connection instanceof ActiveMQProtonRemotingConnection amqp) {
            var link = amqp.getAmqpConnection();
            link.runLater(() -> link.close(new ErrorCondition(AmqpError.ILLEGAL_STATE, reason)));
            return;
        }
        if (isOpenWire) {
            report(connection, reason);
        }
        // No later request may get a response, but a session cannot be closed from within its own send.
        transport.forceClose();
        server.getThreadPool().execute(() -> ClientConnections.fail(server, connection, reason));
    }

    private static void report(RemotingConnection openWire, String reason) {
        try {
            openWire.getClass()
                    .getMethod("serviceException", Throwable.class)
                    .invoke(openWire, new IOException(reason));
        } catch (ReflectiveOperationException e) {
            LOG.debug("Failed to send the reason to {}", openWire.getRemoteAddress(), e);
        }
    }

    /** Returns the interceptor that {@link #onEarlyRejection} needs, or an empty result if OpenWire is not installed. */
    public static Optional<BaseInterceptor<?>> openWireInterceptor() {
        return OpenWire.interceptor((command, connection) -> {
            var isSend = OpenWireInput.isSend(command);
            COMMAND.set(isSend ? new WeakReference<>(command) : null);
            CLIENT.set(isSend ? new WeakReference<>(connection) : null);
            return true;
        });
    }

    /** Watches for Artemis' own check of an anonymous OpenWire producer, which has no other hook. */
    public static void watchPermissions(ActiveMQServer server) {
        server.getManagementService().addNotificationListener(notification -> {
            if (notification.getType() == CoreNotificationType.SECURITY_PERMISSION_VIOLATION) {
                onEarlyRejection(server, "the user lacks a permission for the destination");
            }
        });
    }

    /**
     * Disconnects the OpenWire client whose unconfirmed send this thread is executing, if there is one. Artemis rejects some
     * sends before a session has their message, and would only log that.
     */
    public static void onEarlyRejection(ActiveMQServer server, String cause) {
        var command = current(COMMAND);
        var client = current(CLIENT);
        if (command != null && client != null && OpenWireInput.isUnconfirmedSendOf(client, command)) {
            disconnect(server, client, cause);
        }
    }

    private static <T> @Nullable T current(ThreadLocal<@Nullable WeakReference<T>> local) {
        var reference = local.get();
        return reference == null ? null : reference.get();
    }
}
