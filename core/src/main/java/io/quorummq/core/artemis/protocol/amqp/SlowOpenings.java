/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import java.time.Duration;

/**
 * Remembers when a connection last took long to open a consumer link. Its client may have given up on that link and on
 * those that waited behind it.
 */
final class SlowOpenings {
    static final Duration SLOW = Duration.ofSeconds(1);

    /** How long after a slow opening a close may arrive that the client sent before it knew the outcome. */
    static final Duration CROSSING_CLOSE_MAX = Duration.ofSeconds(5);

    private boolean wasSlow;
    private long requestedNanos;
    private long openedNanos;

    synchronized void record(long requested, long opened) {
        if (opened - requested >= SLOW.toNanos()) {
            requestedNanos = isRecent() ? requestedNanos : requested;
            openedNanos = opened;
            wasSlow = true;
        }
    }

    /** Returns whether a close of the link that opened at this time may be due to a timeout. */
    synchronized boolean mayHaveDelayed(long linkOpenedNanos) {
        return isRecent() && linkOpenedNanos - requestedNanos >= 0;
    }

    private boolean isRecent() {
        return wasSlow && System.nanoTime() - openedNanos < CROSSING_CLOSE_MAX.toNanos();
    }
}
