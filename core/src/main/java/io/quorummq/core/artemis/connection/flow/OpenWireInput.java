/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.netty.channel.ChannelPipeline;
import io.quorummq.core.artemis.message.OpenWire;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Tells flow control where an OpenWire connection buffers data that was received but not yet routed. Artemis queues its
 * commands in one actor, which it limits per connection only.
 */
final class OpenWireInput extends FramedInput {

    private final RemotingConnection connection;
    private final OptionalField actor;
    private final OptionalField autoRead;

    OpenWireInput(RemotingConnection connection, ChannelPipeline pipeline) {
        super(pipeline);
        this.connection = connection;
        actor = new OptionalField(connection.getClass(), "openWireActor");
        autoRead = new OptionalField(connection.getClass(), "autoRead");
    }

    @Override
    public boolean isIdle() {
        return SessionExecutors.isIdle(actor.get(connection));
    }

    @Override
    public boolean allowsReading() {
        return Boolean.TRUE.equals(autoRead.get(connection));
    }

    @Override
    public boolean canReject(ServerSession session, Message message, boolean isTransacted) {
        // Artemis sends advisory messages through a session of the connection that triggers them.
        if (message.getAddress().startsWith(OpenWire.ADVISORY_PREFIX)) {
            return false;
        }
        var command = OptionalField.read(OptionalField.read(connection, "context"), "lastCommand");
        return isTransacted || Boolean.TRUE.equals(OptionalField.read(command, "responseRequired"));
    }
}
