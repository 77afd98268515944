/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Discards a {@link RepeatedOutput} on its way to the client, and then removes itself. */
final class RepeatedOutputFilter extends ChannelOutboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(RepeatedOutputFilter.class);

    private final RepeatedOutput repeated;
    private final Runnable onSkipped;
    private final ByteBuf output = Unpooled.buffer(0);

    RepeatedOutputFilter(RepeatedOutput repeated, Runnable onSkipped) {
        this.repeated = repeated;
        this.onSkipped = onSkipped;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        var bytes = (ByteBuf) message;
        output.writeBytes(bytes);
        bytes.release();
        ByteBuf rest;
        try {
            rest = repeated.skip(output);
        } catch (RuntimeException e) {
            LOG.debug("Closing {}: the engine did not repeat the gateway's responses", context.channel(), e);
            var _ = context.close(promise);
            return;
        }
        if (rest == null) {
            promise.trySuccess();
        } else {
            var _ = context.write(rest, promise);
            context.pipeline().remove(this);
            onSkipped.run();
        }
    }
}
