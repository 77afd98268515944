/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Remembers when the broker last did not catch up with a connection for so long that its client may have timed out. The
 * cause can be a slow request of this connection or of another one on its thread, a backlog, flow control, or a pause of
 * the whole process. Only the connection's network thread uses an instance.
 */
final class InputStalls extends ChannelInboundHandlerAdapter {
    static final Duration STALL_MIN = Duration.ofSeconds(1);

    /** How long after a stall a close may arrive that the client sent before it had the response to its request. */
    private static final Duration CROSSING_CLOSE_MAX = Duration.ofSeconds(5);

    /** The connections of a network thread, which share one timer so that idle ones cost almost nothing. */
    private static final ThreadLocal<Set<InputStalls>> OF_THREAD = new ThreadLocal<>();

    private @Nullable Channel channel;
    private long caughtUpNanos = System.nanoTime();
    private long beganNanos;
    private long endedNanos = caughtUpNanos - CROSSING_CLOSE_MAX.toNanos();

    /** Whether the last read since the previous probe filled its buffer, so that more input is probably waiting. */
    private boolean isBehind;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (OF_THREAD.get() == null) {
            var all = new HashSet<InputStalls>();
            OF_THREAD.set(all);
            BackgroundTasks.every(context.executor(), STALL_MIN.dividedBy(4), () -> all.forEach(InputStalls::probe));
        }
        channel = context.channel();
        OF_THREAD.get().add(this);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        OF_THREAD.get().remove(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object data) {
        var now = recordStall();
        isBehind = data instanceof ByteBuf buffer && !buffer.isWritable();
        if (!isBehind) {
            caughtUpNanos = now;
        }
        context.fireChannelRead(data);
    }

    private void probe() {
        if (channel != null && channel.config().isAutoRead()) {
            if (!isBehind) {
                caughtUpNanos = recordStall();
            }
            isBehind = false;
        }
    }

    /** Records a stall that lasts until now, if there is one, and returns the time. Stalls in close succession are one. */
    private long recordStall() {
        var now = System.nanoTime();
        if (now - caughtUpNanos >= STALL_MIN.toNanos()) {
            beganNanos = caughtUpNanos - endedNanos < CROSSING_CLOSE_MAX.toNanos() ? beganNanos : caughtUpNanos;
            endedNanos = now;
        }
        return now;
    }

    /** Returns whether the request for a link that opened at this time may have timed out in a stall that has just ended. */
    boolean mayHaveDelayed(long openedNanos) {
        return recordStall() - endedNanos < CROSSING_CLOSE_MAX.toNanos()
                && openedNanos - beganNanos >= 0
                && openedNanos - endedNanos < STALL_MIN.toNanos();
    }
}
