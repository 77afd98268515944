/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.quorummq.core.artemis.extension.ClientConnections;
import io.quorummq.core.artemis.extension.Confirmation;
import io.quorummq.core.artemis.message.OpenWire;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.qpid.proton.amqp.transport.AmqpError;
import org.apache.qpid.proton.amqp.transport.ErrorCondition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recognizes the producers that would not learn of a rejection, and closes their connections. */
public final class UnconfirmedProducers {
    private static final Logger LOG = LoggerFactory.getLogger(UnconfirmedProducers.class);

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
        var input = IncomingFlowControl.inputOf(transport);
        if (input != null) {
            input.reportFailure(reason);
        }
        // No later request may get a response, but a session cannot be closed from within its own send.
        transport.forceClose();
        server.getThreadPool().execute(() -> ClientConnections.fail(server, connection, reason));
    }

    /**
     * Disconnects the OpenWire client whose unconfirmed send this thread is executing, if there is one. Artemis rejects some
     * sends before a session has their message, and would only log that.
     */
    public static void onEarlyRejection(ActiveMQServer server, String cause) {
        if (server instanceof Owner owner) {
            owner.unconfirmedSender().ifPresent(client -> disconnect(server, client, cause));
        }
    }

    /** The server of an engine. */
    public interface Owner {
        /** Returns the client whose send this thread is executing, if only a disconnect would tell it of an early rejection. */
        Optional<RemotingConnection> unconfirmedSender();
    }
}
