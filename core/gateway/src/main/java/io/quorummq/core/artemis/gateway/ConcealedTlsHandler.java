/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;

/**
 * Runs the TLS of a connection between nodes without being an {@link SslHandler}. Artemis and plugins search a pipeline
 * for that type, and would take the relaying node's certificate for the client's.
 */
final class ConcealedTlsHandler extends ChannelDuplexHandler {
    private final SslHandler tls;

    ConcealedTlsHandler(SslHandler tls) {
        this.tls = tls;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        tls.handlerAdded(context);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) throws Exception {
        tls.handlerRemoved(context);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) throws Exception {
        tls.channelActive(context);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        tls.channelInactive(context);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        tls.channelRead(context, message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        tls.channelReadComplete(context);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) throws Exception {
        tls.exceptionCaught(context, failure);
    }

    @Override
    public void read(ChannelHandlerContext context) throws Exception {
        tls.read(context);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
        tls.write(context, message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) throws Exception {
        tls.flush(context);
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
        tls.close(context, promise);
    }
}
