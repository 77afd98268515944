/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import java.time.Duration;

/**
 * Detects whether an AMQP client is streaming, which means that it sends frames continuously and is far enough from
 * blocking on a response that a pause in reading does not slow it down. The broker batches its socket reads for such a
 * client.
 */
final class StreamingDetector {
    private static final int ROOM_MIN = 64;
    private static final int STEADY_FRAMES = 16;
    private static final int MEASURED_TICKS = 20;

    /** A pause may use up at most this fraction (one in N) of the client's remaining window. */
    private static final int PARTS_OF_ROOM = 3;

    private final long tickNanos;
    private long inARow;
    private int room;
    private long frames;
    private long measuredSince;
    private long framesInATick;

    /**
     * Creates a detector.
     *
     * @param tick the interval to which the ends of pauses are aligned, so that a thread wakes once for all of its
     *     connections
     */
    StreamingDetector(Duration tick, long nowNanos) {
        tickNanos = tick.toNanos();
        measuredSince = nowNanos;
    }

    /**
     * Records a received frame.
     *
     * @param roomLeft the number of frames that the client can still send without a response
     */
    void recordFrame(int roomLeft) {
        room = roomLeft;
        inARow = roomLeft < ROOM_MIN ? 0 : inARow + 1;
        frames++;
    }

    /** Records that the client is waiting for a response. */
    void recordClientWaiting() {
        inARow = 0;
    }

    boolean isSteady() {
        return inARow >= STEADY_FRAMES;
    }

    /** Returns how long to wait before the next read, or 0 if waiting would not batch several frames. */
    long pauseNanos(long now) {
        var ticks = (now - measuredSince) / tickNanos;
        if (ticks >= MEASURED_TICKS) {
            framesInATick = frames / ticks;
            frames = 0;
            measuredSince = now;
        }
        return isSteady() && framesInATick > 1 && framesInATick <= room / PARTS_OF_ROOM
                ? tickNanos - Math.floorMod(now, tickNanos)
                : 0;
    }
}
