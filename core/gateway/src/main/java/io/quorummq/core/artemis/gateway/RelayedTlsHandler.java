/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Presents the TLS session that a relayed client has with another node, in the place where Artemis, plugins and login
 * modules look for it. It passes all data and events on unchanged.
 */
final class RelayedTlsHandler extends SslHandler {
    private @Nullable Future<Channel> handshake;

    RelayedTlsHandler(ClientIdentity.Tls tls) {
        super(new RelayedTlsEngine(new RelayedTlsSession(tls)));
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        handshake = context.executor().newSucceededFuture(context.channel());
    }

    @Override
    public void handlerRemoved0(ChannelHandlerContext context) {}

    @Override
    public Future<Channel> handshakeFuture() {
        return Objects.requireNonNull(handshake, "the handler is not in a pipeline");
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.fireChannelActive();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        context.fireChannelInactive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        context.fireChannelRead(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.fireChannelReadComplete();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        context.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        context.fireExceptionCaught(failure);
    }

    @Override
    public void read(ChannelHandlerContext context) {
        context.read();
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        var _ = context.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        var _ = context.close(promise);
    }
}
