/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * When callers hear that a rate has refused them. One that asks again at once would take as much of the processors by being refused as
 * by being served; so the refusals of one credential leave one after the other, however many callers use it.
 */
final class ThrottledPauses {
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(100).toNanos();
    private static final long APART_NANOS = Duration.ofMillis(10).toNanos();

    /** The TCP SDK repeats what has no answer after three seconds. */
    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(2).toNanos();

    private final LongSupplier nanoTime;
    private final Map<String, Long> lastAnswers = new ConcurrentHashMap<>();

    ThrottledPauses(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** How long the next refusal of this credential waits. */
    Duration next(String account) {
        var now = nanoTime.getAsLong();
        var at = lastAnswers.merge(account, now + PAUSE_NANOS_MIN, (last, soonest) -> {
            var pause = Math.max(PAUSE_NANOS_MIN, last - now + APART_NANOS);
            return now + Math.min(pause, PAUSE_NANOS_MAX);
        });
        return Duration.ofNanos(at - now);
    }

    /** After each pause: a credential for which none waits is forgotten. */
    void ended(String account) {
        lastAnswers.computeIfPresent(account, (same, last) -> last - nanoTime.getAsLong() <= 0 ? null : last);
    }
}
