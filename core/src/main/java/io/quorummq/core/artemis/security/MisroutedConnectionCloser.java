/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import org.apache.activemq.artemis.api.core.ActiveMQRoutingException;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.protocol.core.impl.ChannelImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ActiveMQExceptionMessage;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/** Closes a connection that has reached the wrong shard, in the way that makes its client reconnect at once. */
final class MisroutedConnectionCloser {
    /** The failover transport of ActiveMQ Classic can overlook a close that arrives while it restores its sessions. */
    private static final Duration OPENWIRE_DELAY = Duration.ofMillis(100);

    private MisroutedConnectionCloser() {}

    static void close(RemotingConnection connection) {
        var transport = connection.getTransportConnection();
        if (transport == null) {
            return; // The connection of a management operation.
        }
        if (connection instanceof CoreRemotingConnection core) {
            // A core client that is restoring its sessions overlooks a close, and would wait for its call timeout.
            core.getChannel(ChannelImpl.CHANNEL_ID.SESSION.id, -1)
                    .sendAndFlush(new ActiveMQExceptionMessage(
                            new ActiveMQRoutingException("The connection must be opened again")));
        } else if (connection.getProtocolName().equals("OPENWIRE") && transport instanceof NettyConnection netty) {
            closeSilentlyAfterDelay(netty.getChannel());
            return;
        }
        transport.forceClose();
    }

    /** Discards the engine's responses, which would tell the client that its login has failed. */
    private static void closeSilentlyAfterDelay(Channel channel) {
        channel.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                ReferenceCountUtil.release(message);
                promise.trySuccess();
            }
        });
        BackgroundTasks.after(channel.eventLoop(), OPENWIRE_DELAY, () -> {
            var _ = channel.close();
        });
    }
}
