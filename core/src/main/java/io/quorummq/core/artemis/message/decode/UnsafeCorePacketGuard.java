/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.core.remoting.impl.netty.ActiveMQFrameDecoder2;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConnectionPlugin;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Closes a core connection that sends a packet for which Artemis would allocate an array of an unverified length.
 * Packets are decoded before authentication and before any interceptor runs, so the raw frame is checked.
 */
public final class UnsafeCorePacketGuard implements ActiveMQServerConnectionPlugin {
    /** The size of the packet type and the channel id. */
    private static final int HEADER_BYTES = Byte.BYTES + Long.BYTES;

    @Override
    public void afterCreateConnection(RemotingConnection connection) {
        if (connection.getTransportConnection() instanceof NettyConnection netty) {
            var pipeline = netty.getChannel().pipeline();
            var decoder = pipeline.context(ActiveMQFrameDecoder2.class);
            if (decoder != null) {
                pipeline.addAfter(decoder.name(), null, new FrameCheck());
            }
        }
    }

    private static boolean isUnsafe(ByteBuf frame) {
        var bodyBytes = frame.readableBytes() - HEADER_BYTES - Integer.BYTES;
        if (bodyBytes < 0) {
            return false;
        }
        return switch (frame.getByte(frame.readerIndex())) {
            case PacketImpl.SESS_SEND_CONTINUATION -> frame.getInt(frame.readerIndex() + HEADER_BYTES) > bodyBytes;
            // Only a broker sends these: to its clients, or to a backup, which a node never is.
            case PacketImpl.SESS_RECEIVE_CONTINUATION,
                    PacketImpl.SESS_XA_INDOUBT_XIDS_RESP,
                    PacketImpl.SESS_BINDINGQUERY_RESP,
                    PacketImpl.SESS_BINDINGQUERY_RESP_V2,
                    PacketImpl.SESS_BINDINGQUERY_RESP_V3,
                    PacketImpl.SESS_BINDINGQUERY_RESP_V4,
                    PacketImpl.SESS_BINDINGQUERY_RESP_V5,
                    PacketImpl.REPLICATION_APPEND,
                    PacketImpl.REPLICATION_APPEND_TX,
                    PacketImpl.REPLICATION_DELETE_TX,
                    PacketImpl.REPLICATION_PREPARE,
                    PacketImpl.REPLICATION_PAGE_WRITE,
                    PacketImpl.REPLICATION_LARGE_MESSAGE_WRITE,
                    PacketImpl.REPLICATION_SYNC_FILE,
                    PacketImpl.REPLICATION_START_FINISH_SYNC -> true;
            default -> false;
        };
    }

    private static final class FrameCheck extends ChannelInboundHandlerAdapter {
        private boolean isClosing;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            isClosing |= message instanceof ByteBuf frame && isUnsafe(frame);
            if (isClosing) {
                ReferenceCountUtil.release(message);
                var _ = context.close();
            } else {
                context.fireChannelRead(message);
            }
        }
    }
}
