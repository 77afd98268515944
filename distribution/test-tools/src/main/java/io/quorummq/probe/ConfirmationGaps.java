/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.probe;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Tracks the longest time between the confirmations of one producer. Thread-safe. */
final class ConfirmationGaps {
    private final LongSupplier nanoTime;
    private long lastBegan;
    private long lastConfirmed;
    private long longest;

    ConfirmationGaps(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.lastConfirmed = nanoTime.getAsLong();
        this.lastBegan = lastConfirmed - 1;
    }

    /** Records the confirmation of a send that began at the given time. */
    synchronized void confirmed(long began) {
        var now = nanoTime.getAsLong();
        longest = Math.max(longest, now - lastConfirmed);
        lastConfirmed = now;
        lastBegan = began;
    }

    synchronized boolean isServedSince(long time) {
        return lastBegan - time >= 0;
    }

    synchronized void reset() {
        lastConfirmed = nanoTime.getAsLong();
        longest = 0;
    }

    /** Returns the longest gap since the last reset, including one that has not ended. */
    synchronized Duration longest() {
        return Duration.ofNanos(Math.max(longest, nanoTime.getAsLong() - lastConfirmed));
    }
}
