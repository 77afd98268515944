/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import static io.netty.handler.flush.FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES;

import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.util.AttributeKey;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.memory.MemoryBudget;
import java.util.function.LongSupplier;
import org.apache.activemq.artemis.api.core.Interceptor;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.impl.RemotingConnectionImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionAcknowledgeMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionSendContinuationMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionSendLargeMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionSendMessage;
import org.apache.activemq.artemis.core.protocol.stomp.StompConnection;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConnectionPlugin;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.remoting.Connection;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory for messages that an engine has received but not yet routed, by giving every connection a
 * {@link ReadThrottle}. Protocol-level credit is not sufficient: AMQP counts messages rather than bytes, core clients
 * can disable credit, and neither takes other producers into account.
 */
public final class IncomingFlowControl implements ActiveMQServerConnectionPlugin, Interceptor {
    private static final AttributeKey<ReadThrottle> THROTTLE = AttributeKey.valueOf(ReadThrottle.class, "throttle");
    private static final AttributeKey<Boolean> IS_DISCONNECTING = AttributeKey.valueOf(Boolean.class, "disconnecting");

    private final IncomingMemory memory;
    private final MemoryAlarm alarm;
    private final LongSupplier nanoTicker;

    public IncomingFlowControl(MemoryBudget budget, MemoryAlarm alarm, LongSupplier nanoTicker) {
        this.memory = new IncomingMemory(budget);
        this.alarm = alarm;
        this.nanoTicker = nanoTicker;
    }

    /** Returns the maximum size of a frame that will be read. */
    public long frameBytesMax() {
        return memory.frameBytesMax();
    }

    /** Installs the throttle. Runs on the connection's event loop once its protocol is known. */
    @Override
    public void afterCreateConnection(RemotingConnection connection) {
        if (connection.getTransportConnection() instanceof NettyConnection netty) {
            var input = inputOf(connection, netty.getChannel().pipeline());
            if (input != null) {
                install(connection, netty.getChannel(), input);
            }
        }
    }

    /** Installs the throttle of a new connection. The module of OpenWire calls this for its own. */
    public void install(RemotingConnection connection, Channel channel, ProtocolInput input) {
        var throttle = new ReadThrottle(channel, connection::isAuthenticated, input, memory, nanoTicker);
        channel.attr(THROTTLE).set(throttle);
        channel.pipeline().addFirst(throttle);
        // Artemis flushes each packet, also when the event loop already has the next.
        channel.pipeline().addFirst(new FlushConsolidationHandler(DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true));
    }

    private @Nullable ProtocolInput inputOf(RemotingConnection connection, ChannelPipeline pipeline) {
        if (connection instanceof RemotingConnectionImpl core) {
            return new CoreInput(core, pipeline);
        }
        if (connection instanceof ActiveMQProtonRemotingConnection amqp) {
            return new AmqpInput(amqp.getAmqpConnection(), alarm);
        }
        return switch (connection.getProtocolName()) {
            case "MQTT" -> new MqttInput(connection, pipeline);
            case "STOMP" -> new StompInput((StompConnection) connection);
            default -> null;
        };
    }

    @Override
    public boolean intercept(Packet packet, RemotingConnection connection) {
        if (packet instanceof SessionSendMessage message
                && inputOf(connection.getTransportConnection()) instanceof CoreInput input) {
            input.onMessage(message);
        } else if (packet instanceof SessionSendLargeMessage header
                && inputOf(connection.getTransportConnection()) instanceof CoreInput input) {
            input.onLargeHeader(header);
        } else if (packet instanceof SessionSendContinuationMessage chunk
                && inputOf(connection.getTransportConnection()) instanceof CoreInput input) {
            input.onChunk(chunk);
        } else if (packet instanceof SessionAcknowledgeMessage ack
                && ack.isRequiresResponse()
                && inputOf(connection.getTransportConnection()) instanceof CoreInput input) {
            input.onBlockingAck();
        }
        return true;
    }

    /** Returns the input of an AMQP connection, or null if it is not a network connection. */
    public static @Nullable AmqpInput amqpInputOf(Connection transport) {
        return inputOf(transport) instanceof AmqpInput input ? input : null;
    }

    /** Returns whether the client uses the core protocol and has never asked for the response to an acknowledgement. */
    public static boolean ignoresFailedAcks(ServerSession session) {
        return inputOf(session.getRemotingConnection().getTransportConnection()) instanceof CoreInput input
                && !input.blocksOnAcks();
    }

    /** Briefly slows down a producer's connection. */
    public static void throttle(RemotingConnection producer) {
        var throttle = throttleOf(producer.getTransportConnection());
        if (throttle != null) {
            throttle.throttle();
        }
    }

    /**
     * Returns whether this message can be rejected in a way that the producer notices and that leaves its consumers
     * connected.
     */
    public static boolean canReject(ServerSession producer, Message message, boolean isTransacted) {
        var transport = producer.getRemotingConnection().getTransportConnection();
        var input = inputOf(transport);
        return input != null && transport.isOpen() && input.canReject(producer, message, isTransacted);
    }

    /** Returns true only the first time that it is called for a network connection. */
    static boolean beginDisconnect(Connection transport) {
        return transport instanceof NettyConnection netty
                && netty.getChannel().attr(IS_DISCONNECTING).setIfAbsent(true) == null;
    }

    static @Nullable ProtocolInput inputOf(Connection transport) {
        var throttle = throttleOf(transport);
        return throttle == null ? null : throttle.input();
    }

    static @Nullable ReadThrottle throttleOf(Connection transport) {
        return transport instanceof NettyConnection netty
                ? netty.getChannel().attr(THROTTLE).get()
                : null;
    }
}
