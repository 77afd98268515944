/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.core.remoting.impl.netty.ActiveMQChannelHandler;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.utils.RunnableEx;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the input of a connection on an ordered executor instead of its network thread, because its requests may wait for
 * another shard. The end of the connection keeps its place behind that input.
 */
public final class OffloadedInput extends ChannelInboundHandlerAdapter implements Executor {
    private static final AttributeKey<OffloadedInput> INPUT = AttributeKey.valueOf(OffloadedInput.class, "input");
    private static final Logger LOG = LoggerFactory.getLogger(OffloadedInput.class);

    private final RemotingConnection connection;
    private final Executor executor;
    private final AtomicInteger pending = new AtomicInteger();

    /** The end is passed to Artemis' handler directly, because Netty empties the pipeline of a closed channel. */
    private final ActiveMQChannelHandler artemis;

    private OffloadedInput(RemotingConnection connection, ActiveMQChannelHandler artemis, Executor executor) {
        this.artemis = artemis;
        this.connection = connection;
        this.executor = executor;
    }

    /** Must be called before the connection has got any input. Returns the executor on which it will get it. */
    public static Executor install(RemotingConnection connection, NettyConnection transport, Executor ordered) {
        var pipeline = transport.getChannel().pipeline();
        var input = new OffloadedInput(connection, pipeline.get(ActiveMQChannelHandler.class), ordered);
        pipeline.addBefore(pipeline.context(ActiveMQChannelHandler.class).name(), null, input);
        transport.getChannel().attr(INPUT).set(input);
        return input;
    }

    /** Returns whether the connection has handled all input that was read. */
    static boolean isIdle(RemotingConnection connection) {
        return !(connection.getTransportConnection() instanceof NettyConnection netty)
                || busyInputOf(netty.getChannel()).isEmpty();
    }

    /** Runs an action at once, or else when the input that was read from the channel has been handled. */
    public static void afterInput(Channel channel, Runnable action) {
        busyInputOf(channel).ifPresentOrElse(input -> input.execute(action), action);
    }

    private static Optional<OffloadedInput> busyInputOf(Channel channel) {
        return Optional.ofNullable(channel.hasAttr(INPUT) ? channel.attr(INPUT).get() : null)
                .filter(input -> input.pending.get() > 0);
    }

    @Override
    public void execute(Runnable task) {
        pending.incrementAndGet();
        executor.execute(() -> {
            try {
                task.run();
            } finally {
                pending.decrementAndGet();
            }
        });
    }

    /** Copies the input to the heap, because an engine that stops discards its tasks. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object data) {
        var read = (ByteBuf) data;
        var bytes = ActiveMQBuffers.wrappedBuffer(ByteBufUtil.getBytes(read));
        read.release();
        bytes.writerIndex(bytes.capacity());
        FramedInput.markDataReceived(connection);
        execute(() -> {
            try {
                connection.bufferReceived(connection.getID(), bytes);
            } catch (RuntimeException e) {
                exceptionCaught(context, e);
            }
        });
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        reportEnd(context, () -> artemis.exceptionCaught(context, failure));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        reportEnd(context, () -> artemis.channelInactive(context));
    }

    private void reportEnd(ChannelHandlerContext context, RunnableEx end) {
        afterInput(context.channel(), () -> {
            try {
                end.run();
            } catch (Exception e) {
                LOG.debug("Failed to report the end of the connection from {}", connection.getRemoteAddress(), e);
            }
        });
    }
}
