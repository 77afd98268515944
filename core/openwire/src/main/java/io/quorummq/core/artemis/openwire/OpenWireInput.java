/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.netty.channel.ChannelPipeline;
import io.quorummq.core.artemis.connection.flow.FramedInput;
import io.quorummq.core.artemis.connection.flow.SessionExecutors;
import io.quorummq.core.artemis.extension.Confirmation;
import io.quorummq.core.artemis.message.OpenWire;
import java.io.IOException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireConnection;
import org.apache.activemq.artemis.core.server.ServerSession;

/**
 * Tells flow control where an OpenWire connection buffers data that was received but not yet routed. Artemis queues its
 * commands in one actor, which it limits per connection only.
 */
final class OpenWireInput extends FramedInput {

    private final OpenWireConnection connection;

    OpenWireInput(OpenWireConnection connection, ChannelPipeline pipeline) {
        super(pipeline);
        this.connection = connection;
    }

    @Override
    public boolean isIdle() {
        return SessionExecutors.isIdle(OpenWireFields.ACTOR.get(connection));
    }

    @Override
    public boolean allowsReading() {
        return Boolean.TRUE.equals(OpenWireFields.AUTO_READ.get(connection));
    }

    @Override
    public boolean canReject(ServerSession session, Message message, boolean isTransacted) {
        // Artemis sends advisory messages through a session of the connection that triggers them.
        if (message.getAddress().startsWith(OpenWire.ADVISORY_PREFIX)) {
            return false;
        }
        var command = OpenWireCommands.current(connection);
        return isTransacted || (command != null && command.isResponseRequired());
    }

    @Override
    public Confirmation confirmationOf(Message message) {
        if (String.valueOf(message.getAddress()).startsWith(OpenWire.ADVISORY_PREFIX)) {
            return Confirmation.AWAITED;
        }
        if (!(OpenWireCommands.current(connection) instanceof org.apache.activemq.command.Message command)) {
            return Confirmation.UNCERTAIN; // The send has waited for room at its address.
        }
        return command.isResponseRequired() ? Confirmation.AWAITED : Confirmation.NONE;
    }

    @Override
    public void reportFailure(String reason) {
        OpenWireCommands.report(connection, new IOException(reason));
    }
}
