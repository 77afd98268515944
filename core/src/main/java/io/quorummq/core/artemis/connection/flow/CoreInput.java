/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.netty.channel.ChannelPipeline;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.extension.Confirmation;
import java.util.Map;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.protocol.core.Channel;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.ServerSessionPacketHandler;
import org.apache.activemq.artemis.core.protocol.core.impl.RemotingConnectionImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionSendContinuationMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionSendMessage;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.jspecify.annotations.Nullable;

/**
 * Tells flow control where a core protocol connection buffers data that was received but not yet routed. Each of its
 * sessions queues packets in its own actor.
 */
final class CoreInput extends FramedInput {
    private final RemotingConnectionImpl connection;
    private final Map<?, ?> channels;
    private final SessionExecutors executors = new SessionExecutors();

    /**
     * Whether the client sends large messages without waiting for a response. This is tracked per connection, because a
     * large message is a new object by the time it is routed and cannot be marked on arrival.
     */
    private volatile boolean sendsLargeMessagesUnconfirmed;

    /** Whether the client sends large messages whose responses it gets later. */
    private volatile boolean sendsLargeMessagesAsynchronously;

    private volatile boolean blocksOnAcks;

    CoreInput(RemotingConnectionImpl connection, ChannelPipeline pipeline) {
        super(pipeline);
        this.connection = connection;
        this.channels = (Map<?, ?>) ArtemisFields.CORE_CHANNELS.get(connection);
    }

    void onMessage(SessionSendMessage packet) {
        if (!packet.isRequiresResponse() && packet.getPacketSize() > ORDINARY_FRAME_BYTES_MAX) {
            sendsLargeMessagesUnconfirmed = true;
        }
        if (!packet.isRequiresResponse()) {
            Confirmation.NONE.mark(packet.getMessage());
        } else if (isAsynchronous(packet) && !packet.getMessage().isDurable()) {
            // With a confirmation window, a non-persistent send asks for a response even if it has no listener.
            Confirmation.UNCERTAIN.mark(packet.getMessage());
        }
        addExecutorOf(packet);
    }

    void onChunk(SessionSendContinuationMessage packet) {
        if (!packet.isContinues() && !packet.isRequiresResponse()) {
            sendsLargeMessagesUnconfirmed = true;
        } else if (!packet.isContinues() && isAsynchronous(packet)) {
            sendsLargeMessagesAsynchronously = true;
        }
        addExecutorOf(packet);
    }

    /** A client numbers its blocking calls downward from -1. */
    private static boolean isAsynchronous(Packet packet) {
        return packet.getCorrelationID() > 0;
    }

    void onBlockingAck() {
        blocksOnAcks = true;
    }

    boolean blocksOnAcks() {
        return blocksOnAcks;
    }

    private void addExecutorOf(Packet packet) {
        addExecutorOfChannel(channels.get(packet.getChannelID()));
    }

    private void addExecutorOfChannel(@Nullable Object candidate) {
        if (candidate instanceof Channel channel
                && channel.getHandler() instanceof ServerSessionPacketHandler session) {
            executors.add(ArtemisFields.CORE_PACKET_ACTOR.get(session));
        }
    }

    @Override
    public boolean isIdle() {
        return executors.areIdle();
    }

    @Override
    public boolean hasExecutedRequests() {
        channels.values().forEach(this::addExecutorOfChannel);
        return isIdle();
    }

    /** Confirms the sends that have not filled a confirmation window. */
    @Override
    public boolean flushResponses() {
        connection.flush();
        return true;
    }

    /**
     * Keeps the connection alive. Core clients choose their own time to live, which can be as short as a few seconds.
     */
    @Override
    public void keepAlive() {
        markDataReceived(connection);
    }

    @Override
    public boolean canReject(ServerSession session, Message message, boolean isTransacted) {
        return isTransacted || confirmationOf(message) == Confirmation.AWAITED;
    }

    @Override
    public Confirmation confirmationOf(Message message) {
        var mayBeUnconfirmed =
                sendsLargeMessagesUnconfirmed || (sendsLargeMessagesAsynchronously && !message.isDurable());
        return message.isLargeMessage() && mayBeUnconfirmed ? Confirmation.UNCERTAIN : Confirmation.of(message);
    }
}
