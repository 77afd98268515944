/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.AttributeKey;
import io.quorummq.core.credential.FailedLoginPacer;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Slows down the failed logins of one connection. It holds back the engine's response, and the close that follows it,
 * without making the engine wait. All state except the count is confined to the channel's event loop.
 */
final class FailedLoginHandler extends ChannelOutboundHandlerAdapter {
    /** A core client can try one login for each session. */
    private static final int FAILURES_MAX = 20;

    private static final AttributeKey<AtomicInteger> FAILURES =
            AttributeKey.valueOf(FailedLoginHandler.class, "failures");

    private final Duration delay;
    private final List<Object> held = new ArrayList<>();
    private boolean isClosing;

    private FailedLoginHandler(Duration delay) {
        this.delay = delay;
    }

    /** Must be called before the engine responds. */
    static void onFailure(RemotingConnection connection, FailedLoginPacer pacer) {
        if (!(connection.getTransportConnection() instanceof NettyConnection netty)) {
            return;
        }
        var channel = netty.getChannel();
        var delay = pacer.failed(String.valueOf(connection.getRemoteAddress()));
        channel.attr(FAILURES).setIfAbsent(new AtomicInteger());
        if (channel.attr(FAILURES).get().incrementAndGet() > FAILURES_MAX) {
            netty.forceClose();
        } else if (!delay.isZero() && !connection.isAuthenticated()) {
            channel.pipeline().addFirst(new FailedLoginHandler(delay));
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        BackgroundTasks.after(context.executor(), delay, () -> {
            if (!context.isRemoved()) {
                context.pipeline().remove(this);
            }
        });
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        held.add(message);
        promise.trySuccess();
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        isClosing = true;
        context.channel().config().setAutoRead(false);
        promise.trySuccess();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        for (var message : held) {
            var _ = context.write(message);
        }
        context.flush();
        if (isClosing) {
            var _ = context.close();
        }
    }
}
