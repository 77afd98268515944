/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;

/** A clock that adds an offset to another clock so that tests can skip time. The offset is zero in production. */
public final class OffsetClock implements InstantSource {
    private static final int SHOWN_TIMES_MAX = 100_000;

    private final InstantSource base;
    private final NavigableSet<Long> shownTimes = new ConcurrentSkipListSet<>();
    private final AtomicLong offsetMillis = new AtomicLong();

    public OffsetClock(InstantSource base) {
        this.base = base;
    }

    /** Returns how far the clock is ahead of the clients' clocks, which are never advanced. */
    public static long offsetMillis(InstantSource clock) {
        return clock instanceof OffsetClock offset ? offset.offsetMillis.get() : 0;
    }

    /** Notes the delivery time of a message that a client receives from an advanced clock, and may send on. */
    public static void noteShown(InstantSource clock, long dueMillis) {
        if (clock instanceof OffsetClock offset
                && offset.shownTimes.add(dueMillis)
                && offset.shownTimes.size() > SHOWN_TIMES_MAX) {
            offset.shownTimes.pollFirst();
        }
    }

    /** Returns whether a time that a client states is one of this clock that has passed, and not one of the client's own. */
    public static boolean wasShown(InstantSource clock, long dueMillis) {
        return clock instanceof OffsetClock offset && offset.shownTimes.contains(dueMillis);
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
