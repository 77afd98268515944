/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.output;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;

/**
 * Tells an outgoing AMQP connection to another broker when its socket is full. Artemis does that only for the connections that
 * it accepts, so a mirror or a sender would copy a whole large message into direct memory.
 */
final class OutgoingWritability extends ChannelInboundHandlerAdapter {
    private final NettyConnection connection;

    OutgoingWritability(NettyConnection connection) {
        this.connection = connection;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        connection.fireReady(context.channel().isWritable());
        context.fireChannelWritabilityChanged();
    }
}
