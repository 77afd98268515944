/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the processor time that wrong passwords cost. Delaying a response does not, because a client can open further
 * connections. Over the limit, one password per second is hashed for each user at each host, so that guesses do not keep
 * out other users or hosts. The class is thread-safe.
 */
final class GuessLimiter {
    static final int FAILURES_PER_SECOND_MAX = 50;

    private static final long WINDOW_NANOS = Duration.ofSeconds(1).toNanos();

    private final LongSupplier nanoTicker;

    /** Each entry has cost milliseconds of the current second, which limits their number. */
    private final Set<String> guessers = new HashSet<>();

    private int failures;
    private long windowStartNanos;

    GuessLimiter(LongSupplier nanoTicker) {
        this.nanoTicker = nanoTicker;
        this.windowStartNanos = nanoTicker.getAsLong();
    }

    /** Returns whether a password of this user may be hashed now. The address is the client's host and port. */
    synchronized boolean allows(String user, @Nullable String address) {
        var now = nanoTicker.getAsLong();
        if (now - windowStartNanos >= WINDOW_NANOS) {
            guessers.clear();
            failures = 0;
            windowStartNanos = now;
        }
        return failures < FAILURES_PER_SECOND_MAX || !guessers.contains(guesser(user, address));
    }

    /** Counts a password that was hashed in vain. */
    synchronized void failed(String user, @Nullable String address) {
        failures++;
        guessers.add(guesser(user, address));
    }

    private static String guesser(String user, @Nullable String address) {
        return address == null ? user : user + " " + address.substring(0, address.lastIndexOf(':') + 1);
    }
}
