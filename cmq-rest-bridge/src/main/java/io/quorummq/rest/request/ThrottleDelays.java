/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Computes how long a rate-limit error is delayed before it is sent. A client that retries immediately would use as
 * much CPU by being rejected as by being served. The errors for one credential are therefore spaced out, no matter how
 * many clients use that credential.
 */
final class ThrottleDelays {
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(100).toNanos();
    private static final long APART_NANOS = Duration.ofMillis(10).toNanos();

    /** Stays below the three seconds after which the TCP SDK resends a request that has no response. */
    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(2).toNanos();

    private final LongSupplier nanoTime;
    private final Map<String, Long> lastAnswers = new ConcurrentHashMap<>();

    ThrottleDelays(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns the delay for this credential's next rate-limit error. */
    Duration next(String account) {
        var now = nanoTime.getAsLong();
        var at = lastAnswers.merge(account, now + PAUSE_NANOS_MIN, (last, soonest) -> {
            var pause = Math.max(PAUSE_NANOS_MIN, last - now + APART_NANOS);
            return now + Math.min(pause, PAUSE_NANOS_MAX);
        });
        return Duration.ofNanos(at - now);
    }

    /** Removes the entry of a credential that has no delayed errors left. Called after each delay. */
    void ended(String account) {
        lastAnswers.computeIfPresent(account, (same, last) -> last - nanoTime.getAsLong() <= 0 ? null : last);
    }
}
