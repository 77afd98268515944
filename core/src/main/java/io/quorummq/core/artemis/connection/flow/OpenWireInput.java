/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.netty.channel.ChannelPipeline;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.extension.Confirmation;
import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.reflect.PrivateField;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/**
 * Tells flow control where an OpenWire connection buffers data that was received but not yet routed. Artemis queues its
 * commands in one actor, which it limits per connection only.
 */
final class OpenWireInput extends FramedInput {

    private final RemotingConnection connection;
    private final PrivateField actor = ArtemisFields.OPENWIRE_ACTOR.orElseThrow();
    private final PrivateField autoRead = ArtemisFields.OPENWIRE_AUTO_READ.orElseThrow();

    OpenWireInput(RemotingConnection connection, ChannelPipeline pipeline) {
        super(pipeline);
        this.connection = connection;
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
        var command = call(call(connection, "getContext"), "getLastCommand");
        return isTransacted || Boolean.TRUE.equals(call(command, "isResponseRequired"));
    }

    @Override
    public Confirmation confirmationOf(Message message) {
        if (String.valueOf(message.getAddress()).startsWith(OpenWire.ADVISORY_PREFIX)) {
            return Confirmation.AWAITED;
        }
        var command = call(call(connection, "getContext"), "getLastCommand");
        if (command == null || !isSend(command)) {
            return Confirmation.UNCERTAIN; // The send has waited for room at its address.
        }
        return Boolean.TRUE.equals(call(command, "isResponseRequired")) ? Confirmation.AWAITED : Confirmation.NONE;
    }

    static boolean isSend(Object command) {
        return command.getClass().getName().endsWith("Message");
    }

    /**
     * Returns whether the client is executing this send, and would not learn of its rejection. A message for a temporary
     * destination does not count, because that may have ended with its only possible consumer.
     */
    @SuppressWarnings("ReferenceEquality")
    static boolean isUnconfirmedSendOf(RemotingConnection client, Object send) {
        return call(call(client, "getContext"), "getLastCommand") == send
                && Boolean.FALSE.equals(call(send, "isResponseRequired"))
                && call(send, "getTransactionId") == null
                && !Boolean.TRUE.equals(call(call(send, "getDestination"), "isTemporary"));
    }

    private static @Nullable Object call(@Nullable Object target, String getter) {
        try {
            return target == null ? null : target.getClass().getMethod(getter).invoke(target);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Failed to call " + getter + " of an OpenWire class", e);
        }
    }
}
