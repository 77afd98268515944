/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.acceptor;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorummq.core.artemis.gateway.login.LoginScanner;
import io.quorummq.core.artemis.security.ConnectionLogins;

/**
 * Watches the bytes that a client sends to an engine, and holds back those that complete an external login until it has
 * been verified. It works the same for local and relayed connections, and removes itself after the first login. All state
 * is confined to the channel's event loop.
 */
final class LoginGate extends ChannelInboundHandlerAdapter {
    /** Reading continues up to this amount, because NIO notices a disconnect only while it reads. */
    private static final int HELD_BYTES_PAUSE = 2048;

    private final LoginScanner scanner;
    private final ConnectionLogins logins;
    private final ByteBuf held = Unpooled.buffer(0);
    private boolean isHolding;
    private boolean hasPaused;

    LoginGate(LoginScanner scanner, ConnectionLogins logins) {
        this.scanner = scanner;
        this.logins = logins;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var bytes = (ByteBuf) message;
        if (!isHolding) {
            // The engine sends the responses itself.
            var login = scanner.read(bytes.slice(), Unpooled.buffer(0));
            if (login.isEmpty()) {
                context.fireChannelRead(bytes);
                return;
            }
            if (logins.prepare(login.get().user(), login.get().password(), () -> release(context))) {
                context.fireChannelRead(bytes);
                context.pipeline().remove(this);
                return;
            }
            isHolding = true;
        }
        held.writeBytes(bytes);
        bytes.release();
        if (held.readableBytes() >= HELD_BYTES_PAUSE) {
            hasPaused = true;
            context.channel().config().setAutoRead(false);
        }
    }

    /** Hides the event from the engine's decoders, which would ask for another read. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (!isHolding) {
            context.fireChannelReadComplete();
        }
    }

    private void release(ChannelHandlerContext context) {
        if (hasPaused) {
            context.channel().config().setAutoRead(true);
        }
        context.fireChannelRead(held).fireChannelReadComplete();
        context.pipeline().remove(this);
    }
}
