/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.netty.channel.Channel;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import javax.jms.JMSException;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireConnection;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ExceptionResponse;
import org.apache.activemq.openwire.OpenWireFormat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes the commands of a connection. */
final class OpenWireCommands {
    private static final Logger LOG = LoggerFactory.getLogger(OpenWireCommands.class);

    private OpenWireCommands() {}

    /** Returns the command that the connection is executing. A session that acts for another shard's client has none. */
    static @Nullable Command current(RemotingConnection connection) {
        var context = connection instanceof OpenWireConnection client ? client.getContext() : null;
        return context == null ? null : context.getLastCommand();
    }

    /** Returns the channel, whose attributes hold the state of the connection. Artemis serves OpenWire only through Netty. */
    static Channel channelOf(RemotingConnection connection) {
        return ((NettyConnection) connection.getTransportConnection()).getChannel();
    }

    /** Responds to a command with an error. The client ignores Artemis' own response, which follows. */
    static void sendError(RemotingConnection connection, Command request, JMSException error) {
        var response = new ExceptionResponse(error);
        response.setCorrelationId(request.getCommandId());
        try {
            ((OpenWireConnection) connection).physicalSend(response);
        } catch (IOException e) {
            LOG.debug("Failed to send an error to {}", connection.getRemoteAddress(), e);
        }
    }

    /** Sends an error to the client's exception listener. */
    static void report(OpenWireConnection connection, Exception error) {
        try {
            connection.serviceException(error);
        } catch (Exception e) {
            LOG.debug("Failed to send an error to {}", connection.getRemoteAddress(), e);
        }
    }

    static byte[] encode(OpenWireFormat format, Command command) throws IOException {
        var frame = new ByteArrayOutputStream();
        format.marshal(command, new DataOutputStream(frame));
        return frame.toByteArray();
    }
}
