/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Allows each kind of log line once per interval, so that a repeated event cannot flood the log. It is thread-safe. */
public final class LogLimiter {
    private final Duration interval;
    private final LongSupplier nanoTicker;
    private final Map<Object, Long> loggedNanos = new HashMap<>();

    public LogLimiter(Duration interval, LongSupplier nanoTicker) {
        this.interval = interval;
        this.nanoTicker = nanoTicker;
    }

    public LogLimiter(Duration interval, InstantSource clock) {
        this(interval, () -> TimeUnit.MILLISECONDS.toNanos(clock.millis()));
    }

    /** Returns whether a line may be logged now, and if so starts the next interval. */
    public boolean allows() {
        return allows("");
    }

    /** Like {@link #allows()}, with an interval for each kind. Kinds are never forgotten, so they must be constants. */
    public synchronized boolean allows(Object kind) {
        var now = nanoTicker.getAsLong();
        var last = loggedNanos.get(kind);
        if (last != null && now - last < interval.toNanos()) {
            return false;
        }
        loggedNanos.put(kind, now);
        return true;
    }
}
