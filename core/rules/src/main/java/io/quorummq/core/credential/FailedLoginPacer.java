/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Decides how long the response to a failed login is delayed. Successful logins are never delayed, so clients that share
 * an address behind a load balancer cannot lock each other out. The class is thread-safe.
 */
public final class FailedLoginPacer {
    /** The number of failures per minute that an address is told about at once. */
    public static final int PROMPT_FAILURES_MAX = 10;

    public static final Duration DELAY = Duration.ofSeconds(1);

    private static final long WINDOW_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int HOSTS_MAX = 10_000;

    private final LongSupplier nanoTicker;
    private final Map<String, Integer> failures = new HashMap<>();
    private long windowStartNanos;

    public FailedLoginPacer(LongSupplier nanoTicker) {
        this.nanoTicker = nanoTicker;
        this.windowStartNanos = nanoTicker.getAsLong();
    }

    /**
     * Counts a failed login, and returns the delay for its response.
     *
     * @param address the client's host and port
     */
    public synchronized Duration failed(String address) {
        var now = nanoTicker.getAsLong();
        if (now - windowStartNanos >= WINDOW_NANOS) {
            failures.clear();
            windowStartNanos = now;
        }
        var host = address.substring(0, address.lastIndexOf(':') + 1);
        var isTracked = failures.size() < HOSTS_MAX || failures.containsKey(host);
        return isTracked && failures.merge(host, 1, Integer::sum) <= PROMPT_FAILURES_MAX ? Duration.ZERO : DELAY;
    }
}
