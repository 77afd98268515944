/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;

/** A clock that adds an offset to another clock so that tests can skip time. The offset is zero in production. */
public final class OffsetClock implements InstantSource {
    private final InstantSource base;
    private final AtomicLong offsetMillis = new AtomicLong();

    public OffsetClock(InstantSource base) {
        this.base = base;
    }

    /** Returns how far the clock is ahead of the clients' clocks, which are never advanced. */
    public static long offsetMillis(InstantSource clock) {
        return clock instanceof OffsetClock offset ? offset.offsetMillis.get() : 0;
    }

    /** Advances the clock by the given time. */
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
