/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Keeps the client's bytes from the engine until it is released, and then removes itself. */
final class DeferredInput extends ChannelInboundHandlerAdapter {
    private final ByteBuf deferred;
    private @Nullable ChannelHandlerContext position;

    DeferredInput(ByteBuf deferred) {
        this.deferred = deferred;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        position = context;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var bytes = (ByteBuf) message;
        deferred.writeBytes(bytes);
        bytes.release();
        context.channel().config().setAutoRead(false);
    }

    /** Hides the event from the engine's decoders, which would ask for another read. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {}

    /** Passes the bytes on once the engine has finished its current step. Must be called on the channel's thread. */
    void release() {
        var context = Objects.requireNonNull(position, "the handler is not in a pipeline");
        context.executor().execute(() -> {
            if (!context.isRemoved()) {
                context.channel().config().setAutoRead(true);
                context.fireChannelRead(deferred).fireChannelReadComplete();
                context.pipeline().remove(this);
            }
        });
    }
}
