/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.quorummq.core.artemis.connection.flow.FramedInput;
import org.apache.activemq.artemis.core.remoting.impl.netty.ActiveMQChannelHandler;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.command.CommandTypes;

/**
 * Drops the heartbeats of an OpenWire client that has not logged in, for which Artemis would close the connection.
 * ActiveMQ Classic connects in {@code createConnection}, but logs in only when the connection is first used.
 */
final class EarlyKeepAliveFilter extends ChannelInboundHandlerAdapter {

    private final RemotingConnection connection;

    private EarlyKeepAliveFilter(RemotingConnection connection) {
        this.connection = connection;
    }

    static void install(RemotingConnection connection, ChannelPipeline pipeline) {
        pipeline.addBefore(
                pipeline.context(ActiveMQChannelHandler.class).name(), null, new EarlyKeepAliveFilter(connection));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (connection.isAuthenticated()) {
            context.fireChannelRead(message).pipeline().remove(this);
        } else if (message instanceof ByteBuf frame
                && frame.isReadable(Integer.BYTES + 1)
                && frame.getByte(frame.readerIndex() + Integer.BYTES) == CommandTypes.KEEP_ALIVE_INFO) {
            frame.release();
            FramedInput.markDataReceived(connection);
        } else {
            context.fireChannelRead(message);
        }
    }
}
