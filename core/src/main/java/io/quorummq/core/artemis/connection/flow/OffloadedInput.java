/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.core.remoting.impl.netty.ActiveMQChannelHandler;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Handles the input of a connection on an ordered executor instead of its network thread, because its requests may wait for
 * another shard. The end of the connection keeps its place behind that input.
 */
public final class OffloadedInput extends ChannelInboundHandlerAdapter implements Executor {
    private final RemotingConnection connection;
    private final Executor executor;
    private final AtomicInteger pending = new AtomicInteger();

    private OffloadedInput(RemotingConnection connection, Executor executor) {
        this.connection = connection;
        this.executor = executor;
    }

    /** Must be called before the connection has got any input. Returns the executor on which it will get it. */
    public static Executor install(RemotingConnection connection, NettyConnection transport, Executor ordered) {
        var pipeline = transport.getChannel().pipeline();
        var input = new OffloadedInput(connection, ordered);
        pipeline.addBefore(pipeline.context(ActiveMQChannelHandler.class).name(), null, input);
        return input;
    }

    /** Returns whether the connection has handled all input that was read. */
    static boolean isIdle(RemotingConnection connection) {
        return !(connection.getTransportConnection() instanceof NettyConnection netty)
                || Optional.ofNullable(netty.getChannel().pipeline().get(OffloadedInput.class))
                        .filter(input -> input.pending.get() > 0)
                        .isEmpty();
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
                context.fireExceptionCaught(e);
            }
        });
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        afterInput(() -> context.fireExceptionCaught(failure));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        afterInput(context::fireChannelInactive);
    }

    private void afterInput(Runnable event) {
        if (pending.get() == 0) {
            event.run();
        } else {
            execute(event);
        }
    }
}
