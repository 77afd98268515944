/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A rate limiter that spreads the sends of many clients evenly over time. Sends that an outage prevented are not made
 * up later.
 */
final class SendPacer {
    private long intervalNanos;
    private final LongSupplier nanoTime;
    private long next;

    SendPacer(double messagesPerSecond, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.next = nanoTime.getAsLong();
        set(messagesPerSecond);
    }

    /** Changes the rate, which takes effect after the next slot. */
    synchronized void set(double messagesPerSecond) {
        intervalNanos = (long) (TimeUnit.SECONDS.toNanos(1) / messagesPerSecond);
    }

    /**
     * Reserves the next slot for the given number of messages. Returns the nanoseconds until the slot begins, or 0 if
     * it has begun.
     */
    synchronized long reserve(int messages) {
        var now = nanoTime.getAsLong();
        var turn = next - now > 0 ? next : now;
        next = turn + messages * intervalNanos;
        return turn - now;
    }
}
