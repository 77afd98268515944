/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.time.Duration;
import org.apache.activemq.artemis.api.core.Pair;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.impl.ChannelImpl.CHANNEL_ID;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ClusterTopologyChangeMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ConnectResponseMessage;

/**
 * Closes the connection of a core client that has not reached an engine, at a point where the client notices it. At
 * any other point of its handshake, the Artemis client overlooks the close and blocks for its {@code callTimeout}.
 *
 * <p>A reconnecting client is told to try again. A new client gets a topology, and is disconnected when it has asked
 * for a session.
 */
final class CoreHandshakeRefusal extends SimpleChannelInboundHandler<ByteBuf> {
    /** How long a client may take to get to that point. */
    static final Duration TIME_MAX = Duration.ofSeconds(10);

    private static final ByteBuf PROTOCOL_HEADER = Unpooled.wrappedBuffer("ARTEMIS".getBytes(US_ASCII));
    private static final int PACKET_BYTES_MAX = 4096;

    /** The client needs some node id in a topology. An engine accepts any id when the client reconnects. */
    private static final String NODE_ID = "unavailable";

    private boolean hasTopology;

    private CoreHandshakeRefusal() {}

    /**
     * Replaces the last handler of a connection, and responds to the bytes that this handler has read. Does nothing and
     * returns false if they are not from a core client. The caller must close the connection after {@link #TIME_MAX}.
     */
    static boolean replace(ChannelHandlerContext last, ByteBuf earlyBytes) {
        var bytes = earlyBytes.slice();
        if (!bytes.isReadable(PROTOCOL_HEADER.readableBytes())
                || !bytes.readSlice(PROTOCOL_HEADER.readableBytes()).equals(PROTOCOL_HEADER)) {
            return false;
        }
        var packets = new LengthFieldBasedFrameDecoder(PACKET_BYTES_MAX, 0, Integer.BYTES, 0, Integer.BYTES);
        last.pipeline().addLast(packets, new CoreHandshakeRefusal());
        last.pipeline().remove(last.handler());
        last.fireChannelRead(bytes.copy());
        return true;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf packet) {
        var type = packet.readByte();
        if (type == PacketImpl.SUBSCRIBE_TOPOLOGY_V2 && !hasTopology) {
            hasTopology = true;
            send(context, CHANNEL_ID.PING, new ClusterTopologyChangeMessage(NODE_ID, new Pair<>(null, null), true));
        } else if (type != PacketImpl.PING) {
            if (type == PacketImpl.CONNECT) {
                send(context, CHANNEL_ID.SESSION, new ConnectResponseMessage(false, 0));
            }
            var _ = context.close();
        }
    }

    private static void send(ChannelHandlerContext context, CHANNEL_ID channel, Packet packet) {
        packet.setChannelID(channel.id);
        var _ = context.writeAndFlush(packet.encode(null).byteBuf());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        var _ = context.close();
    }
}
