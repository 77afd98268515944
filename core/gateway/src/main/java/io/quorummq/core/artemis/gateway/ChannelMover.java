/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.EventLoop;

/** Moves a connected socket to another event loop, and suppresses reads until it has arrived. */
final class ChannelMover extends ChannelOutboundHandlerAdapter {
    private ChannelMover() {}

    /**
     * Starts the move from the channel's current event loop. The channel is closed if the move fails.
     *
     * @param onArrival runs on the target loop, while automatic reading is still disabled
     */
    static void move(Channel channel, EventLoop target, Runnable onArrival) {
        var mover = new ChannelMover();
        var source = channel.eventLoop();
        channel.pipeline().addFirst(mover);
        channel.config().setAutoRead(false);
        // A read that the source loop has already scheduled must finish before the target loop takes over.
        var _ = channel.deregister()
                .addListener(left -> source.execute(() -> mover.register(channel, target, onArrival)));
    }

    private void register(Channel channel, EventLoop target, Runnable onArrival) {
        if (!channel.isOpen() || target.isShuttingDown()) {
            channel.unsafe().close(channel.voidPromise());
            return;
        }
        var _ = target.register(channel).addListener(arrived -> {
            if (arrived.isSuccess()) {
                channel.pipeline().remove(this);
                onArrival.run();
            } else {
                channel.unsafe().closeForcibly();
            }
        });
    }

    /** Decoders request a read whenever they need more data, even if automatic reading is disabled. */
    @Override
    public void read(ChannelHandlerContext context) {}
}
