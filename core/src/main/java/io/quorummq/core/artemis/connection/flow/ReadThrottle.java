/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.activemq.artemis.utils.ProxyProtocolUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pauses reading from one connection, so that TCP slows down its client. A connection is paused
 *
 * <ul>
 *   <li>while it is in the middle of a large frame and its login is still being checked,
 *   <li>while it has unrouted messages and the {@link IncomingMemory} is full,
 *   <li>while it is in the middle of a large frame for which there is no memory, and
 *   <li>after each read while the memory alarm throttles it.
 * </ul>
 *
 * <p>The bytes read count as unrouted until the connection's executors are idle. This overestimates them, but has no
 * per-message cost and cannot leak when a message is dropped. All state is confined to the connection's event loop.
 */
final class ReadThrottle extends ChannelDuplexHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ReadThrottle.class);

    /** The minimum increase that is added to the shared total. */
    private static final int COUNTED_BYTES_MIN = 16 << 10;

    private static final Duration CHECK_INTERVAL_MIN = Duration.ofMillis(1);
    private static final Duration CHECK_INTERVAL_MAX = Duration.ofMillis(32);
    private static final Duration ALARM_PAUSE = Duration.ofMillis(100);

    /** A connection stays throttled for this long after its last message. */
    private static final Duration ALARM_DURATION = Duration.ofSeconds(1);

    /** How long a connection may stay idle while it is the only one allowed to read a large frame. */
    private static final Duration STALL_MAX = Duration.ofSeconds(10);

    /** Leaves room for an MQTT will of 64 KB beside a token of 16 KB. */
    private static final int LOGIN_FRAME_BYTES_MAX = 96 << 10;

    private final Channel channel;
    private final BooleanSupplier isLoggedIn;
    private final ProtocolInput input;
    private final IncomingMemory memory;
    private final LongSupplier nanoTicker;
    private long unroutedBytes;
    private long countedUnroutedBytes;
    private long countedFrameBytes;
    private boolean hasTurn;
    private long progressNanos;
    private boolean isThrottled;
    private long throttledUntilNanos;
    private boolean isInAlarmPause;
    private boolean isPaused;

    /** The number of the latest scheduled check. Earlier checks that are still scheduled do nothing. */
    private long checkNumber;

    private boolean isCheckScheduled;

    private boolean hasUnflushed;
    private volatile long lastFlushNanos;

    ReadThrottle(
            Channel channel,
            BooleanSupplier isLoggedIn,
            ProtocolInput input,
            IncomingMemory memory,
            LongSupplier nanoTicker) {
        this.channel = channel;
        this.isLoggedIn = isLoggedIn;
        this.input = input;
        this.memory = memory;
        this.nanoTicker = nanoTicker;
        this.lastFlushNanos = nanoTicker.getAsLong();
    }

    ProtocolInput input() {
        return input;
    }

    /** Slows the connection down for the memory alarm. May be called from any thread. */
    void throttle() {
        channel.eventLoop().execute(() -> {
            isThrottled = true;
            throttledUntilNanos = nanoTicker.getAsLong() + ALARM_DURATION.toNanos();
            beginAlarmPause();
            update();
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object data) {
        var bytes = data instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
        if (input.isIdle()) {
            unroutedBytes = 0;
        }
        // If this read completes a frame, the whole frame counts as unrouted.
        unroutedBytes = Math.max(unroutedBytes, countedFrameBytes) + bytes;
        input.received(bytes);
        context.fireChannelRead(data);
        if (hasTurn) {
            progressNanos = nanoTicker.getAsLong();
        }
        if (isThrottled) {
            isThrottled = nanoTicker.getAsLong() - throttledUntilNanos < 0;
            beginAlarmPause();
        }
        update();
    }

    /**
     * Suppresses reads while paused. Artemis, read coalescing and Netty's decoders also enable reading, which must not
     * end a pause.
     */
    @Override
    public void read(ChannelHandlerContext context) {
        if (isPaused) {
            channel.config().setAutoRead(false);
        } else {
            context.read();
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object data, ChannelPromise promise) {
        // TLS writes an empty buffer for each flush.
        hasUnflushed |= !(data instanceof ByteBuf bytes) || bytes.isReadable();
        var _ = context.write(data, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (hasUnflushed) {
            hasUnflushed = false;
            lastFlushNanos = nanoTicker.getAsLong();
        }
        context.flush();
    }

    /** Returns the time since data was last sent to the client. May be called from any thread. */
    Duration sinceLastFlush() {
        return Duration.ofNanos(nanoTicker.getAsLong() - lastFlushNanos);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        update();
        context.fireChannelInactive();
    }

    private void beginAlarmPause() {
        if (isThrottled && !isInAlarmPause) {
            isInAlarmPause = true;
            BackgroundTasks.after(channel.eventLoop(), ALARM_PAUSE, () -> {
                isInAlarmPause = false;
                update();
            });
        }
    }

    private void update() {
        var wasPaused = isPaused;
        var isIdle = input.isIdle();
        countUnrouted(isIdle);
        countLargeFrame(isIdle);
        var needsLogin = input.partialBytes() > LOGIN_FRAME_BYTES_MAX && !isLoggedIn.getAsBoolean();
        if (needsLogin && isIdle && channel.isActive()) {
            LOG.debug(
                    "Closing {}, which is sending a frame of more than {} bytes without a login",
                    channel,
                    LOGIN_FRAME_BYTES_MAX);
            abort();
        }
        isPaused = channel.isActive()
                && (needsLogin || isInAlarmPause || (!isIdle && (hasTurn || memory.isFull())) || waitsForTurn());
        if (isPaused != wasPaused) {
            channel.config().setAutoRead(!isPaused && input.allowsReading());
        }
        if (isPaused && !wasPaused) {
            scheduleCheck(CHECK_INTERVAL_MIN);
        } else if (!isCheckScheduled && needsCheck()) {
            scheduleCheck(CHECK_INTERVAL_MAX);
        }
    }

    private void countUnrouted(boolean isIdle) {
        if (isIdle) {
            unroutedBytes = 0;
        }
        var change = unroutedBytes - countedUnroutedBytes;
        if (change < 0 || change >= COUNTED_BYTES_MIN) {
            memory.addUnrouted(change);
            countedUnroutedBytes = unroutedBytes;
        }
    }

    private void countLargeFrame(boolean isIdle) {
        var partial = channel.isActive() ? input.partialBytes() : 0;
        var bytes = partial > ProtocolInput.ORDINARY_FRAME_BYTES_MAX ? partial : 0;
        if (bytes != countedFrameBytes) {
            memory.addLargeFrame(bytes - countedFrameBytes);
            countedFrameBytes = bytes;
        }
        if (hasTurn && bytes == 0 && isIdle) {
            hasTurn = false;
            memory.endTurn();
        }
        if (bytes > memory.frameBytesMax()) {
            close("the client is sending a frame of more than " + memory.frameBytesMax()
                    + " bytes, which is too large for the heap. Increase the heap, or send large messages with"
                    + " the core protocol or AMQP, which stream them");
        }
    }

    private boolean waitsForTurn() {
        if (countedFrameBytes == 0 || hasTurn || memory.hasCapacityForLargeFrames()) {
            return false;
        }
        hasTurn = memory.tryTakeTurn(this);
        progressNanos = nanoTicker.getAsLong();
        return !hasTurn;
    }

    private boolean needsCheck() {
        return isPaused || hasTurn || countedUnroutedBytes > 0;
    }

    private void scheduleCheck(Duration delay) {
        if (channel.eventLoop().isShuttingDown()) {
            return;
        }
        var number = ++checkNumber;
        isCheckScheduled = true;
        BackgroundTasks.after(channel.eventLoop(), delay, () -> {
            if (number == checkNumber) {
                check(delay);
            }
        });
    }

    private void check(Duration previousDelay) {
        if (isPaused && unroutedBytes > 0) {
            input.keepAlive();
        }
        if (hasTurn && isPaused) {
            progressNanos = nanoTicker.getAsLong();
        } else if (hasTurn && nanoTicker.getAsLong() - progressNanos > STALL_MAX.toNanos()) {
            close("the client has sent nothing for " + STALL_MAX.toSeconds()
                    + " s in the middle of a large frame, and the memory for incoming messages is full");
        }
        update();
        isCheckScheduled = false;
        if (needsCheck()) {
            var doubled = previousDelay.multipliedBy(2);
            scheduleCheck(doubled.compareTo(CHECK_INTERVAL_MAX) < 0 ? doubled : CHECK_INTERVAL_MAX);
        }
    }

    private void close(String reason) {
        if (channel.isActive()) {
            LOG.warn("Closing the connection from {}: {}.", ProxyProtocolUtil.getRemoteAddress(channel), reason);
            abort();
        }
    }

    /** Bypasses the TLS handler, whose orderly close would wait for the client. */
    private void abort() {
        var _ = channel.pipeline().context(this).close();
    }
}
