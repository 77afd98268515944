/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.amqp;

import java.time.Duration;

/** Whether a client streams: it sends frame after frame, and is so far from waiting for an answer that a pause does not hold it up. */
final class Streaming {
    private static final int ROOM_MIN = 64;
    private static final int STEADY_FRAMES = 16;
    private static final int MEASURED_TICKS = 20;

    /** A pause may use up this part of the client's room. */
    private static final int PARTS_OF_ROOM = 3;

    private final long tickNanos;
    private long inARow;
    private int room;
    private long frames;
    private long measuredSince;
    private long framesInATick;

    /** @param tick pauses end at multiples of this, so that a thread wakes once for all its connections */
    Streaming(Duration tick, long nowNanos) {
        tickNanos = tick.toNanos();
        measuredSince = nowNanos;
    }

    /** @param roomLeft how many more the client can send without hearing from us */
    void frame(int roomLeft) {
        room = roomLeft;
        inARow = roomLeft < ROOM_MIN ? 0 : inARow + 1;
        frames++;
    }

    /** The client waits for an answer. */
    void interrupted() {
        inARow = 0;
    }

    boolean isSteady() {
        return inARow >= STEADY_FRAMES;
    }

    /** At the end of a read: how long to wait with the next; 0 unless that would bring several frames at once. */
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
