/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * Closes a socket that sends too much data before selecting a messaging protocol. Artemis treats such a client as an
 * HTTP client and would buffer a request body of up to 2 GB in memory.
 */
final class HandshakeSizeLimit extends ChannelInboundHandlerAdapter {
    private static final int BYTES_MAX = 128 << 10;

    private final BooleanSupplier hasProtocol;
    private long bytes;

    HandshakeSizeLimit(BooleanSupplier hasProtocol) {
        this.hasProtocol = hasProtocol;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        bytes += message instanceof ByteBuf read ? read.readableBytes() : 0;
        context.fireChannelRead(message);
        if (context.isRemoved()) {
            return;
        }
        if (hasProtocol.getAsBoolean()) {
            context.pipeline().remove(this);
        } else if (bytes > BYTES_MAX) {
            var _ = context.close();
        }
    }

    /** Ignores the reset with which a load balancer ends a TCP health check. Artemis would log each one. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (bytes == 0 && failure instanceof IOException) {
            var _ = context.close();
        } else {
            context.fireExceptionCaught(failure);
        }
    }
}
