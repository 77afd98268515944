/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.artemis.connection.flow.UnconfirmedProducers;
import javax.jms.JMSException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor;
import org.apache.activemq.artemis.core.protocol.openwire.amq.AMQConsumer;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ExceptionResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the failure of one destination in an OpenWire list such as {@code a,b}. */
record OpenWireComposites(ActiveMQServer server) implements OpenWireInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(OpenWireComposites.class);
    private static final String LIST = "__HDR_ORIG_DESTINATION";
    private static final String COMMAND_ID = "__HDR_COMMAND_ID";

    /**
     * Tells the producer that its message was rejected. Artemis reports only the result for the last destination, and the client
     * ignores that second response.
     *
     * @param command what the connection is executing, which is not this send if that has waited for a full address
     */
    void reportRejection(
            RemotingConnection connection,
            @Nullable Command command,
            Message message,
            boolean isTransacted,
            Exception cause) {
        if (!String.valueOf(message.getObjectProperty(LIST)).contains(",")) {
            return;
        }
        var reason = "failed to send to " + message.getAddress() + ": " + cause.getMessage();
        if (command != null
                && command.isResponseRequired()
                && message.getObjectProperty(COMMAND_ID) instanceof Integer id
                && id == command.getCommandId()) {
            OpenWireCommands.sendError(connection, command, new JMSException(reason));
        } else if (!isTransacted) {
            UnconfirmedProducers.disconnect(server, connection, reason);
        }
    }

    /**
     * Intercepts outgoing commands, and closes the remains of a rejected consumer. Artemis keeps those of the
     * earlier destinations, which take messages that the client never sees.
     */
    @Override
    public boolean intercept(Command command, RemotingConnection connection) {
        if (command instanceof ExceptionResponse response) {
            closeConsumersOf(response.getCorrelationId(), connection);
        }
        return true;
    }

    private void closeConsumersOf(int commandId, RemotingConnection connection) {
        for (var session : server.getSessions(connection.getID().toString())) {
            for (var consumer : session.getServerConsumers()) {
                var request = consumer.getProtocolData() instanceof AMQConsumer classic ? classic.getInfo() : null;
                if (request != null
                        && commandId == request.getCommandId()
                        && request.getDestination().isComposite()) {
                    server.getThreadPool().execute(() -> close(consumer));
                }
            }
        }
    }

    private static void close(ServerConsumer consumer) {
        try {
            consumer.close(false);
        } catch (Exception e) {
            LOG.warn(
                    "Failed to close the rejected consumer of {}. It ends with its session.",
                    consumer.getQueueName(),
                    e);
        }
    }
}
