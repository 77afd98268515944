/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import static io.quorummq.core.artemis.message.OpenWire.call;

import io.quorummq.core.artemis.connection.flow.UnconfirmedProducers;
import io.quorummq.core.artemis.message.OpenWire;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.BaseInterceptor;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the failure of one destination in an OpenWire list such as {@code a,b}. */
public record OpenWireComposites(ActiveMQServer server) {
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
            @Nullable Object command,
            Message message,
            boolean isTransacted,
            Exception cause)
            throws ReflectiveOperationException {
        if (!String.valueOf(message.getObjectProperty(LIST)).contains(",")) {
            return;
        }
        var reason = "failed to send to " + message.getAddress() + ": " + cause.getMessage();
        if (command != null
                && (boolean) call(command, "isResponseRequired")
                && message.getObjectProperty(COMMAND_ID) instanceof Integer id
                && id.equals(call(command, "getCommandId"))) {
            OpenWire.sendError(connection, id, "javax.jms.JMSException", reason);
        } else if (!isTransacted) {
            UnconfirmedProducers.disconnect(server, connection, reason);
        }
    }

    /**
     * Returns the interceptor of outgoing commands that closes the remains of a rejected consumer. Artemis keeps those of the
     * earlier destinations, which take messages that the client never sees. The result is empty if OpenWire is not installed.
     */
    public Optional<BaseInterceptor<?>> interceptor() {
        return OpenWire.interceptor((command, connection) -> {
            if (command.getClass().getSimpleName().equals("ExceptionResponse")) {
                closeConsumersOf(call(command, "getCorrelationId"), connection);
            }
            return true;
        });
    }

    private void closeConsumersOf(Object commandId, RemotingConnection connection) throws ReflectiveOperationException {
        for (var session : server.getSessions(connection.getID().toString())) {
            for (var consumer : session.getServerConsumers()) {
                var request = consumer.getProtocolData() == null ? null : call(consumer.getProtocolData(), "getInfo");
                if (request != null
                        && commandId.equals(call(request, "getCommandId"))
                        && (boolean) call(call(request, "getDestination"), "isComposite")) {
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
