/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;

/** Another clock's time, and what a test has skipped: in production nothing. */
public final class OffsetClock implements InstantSource {
    private final InstantSource base;
    private final AtomicLong offsetMillis = new AtomicLong();

    public OffsetClock(InstantSource base) {
        this.base = base;
    }

    /** How far this clock is ahead of those of clients, which nobody puts forward. */
    public static long offsetMillis(InstantSource clock) {
        return clock instanceof OffsetClock offset ? offset.offsetMillis.get() : 0;
    }

    /** Skips this time. */
    public void advance(Duration time) {
        offsetMillis.addAndGet(time.toMillis());
    }

    @Override
    public long millis() {
        return base.millis() + offsetMillis.get();
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }
}
