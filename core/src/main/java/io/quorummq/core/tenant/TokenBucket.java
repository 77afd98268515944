/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

/**
 * A token bucket with a burst of one second. It can go into debt, so that a request larger than the burst is admitted
 * and paid for afterwards.
 */
final class TokenBucket {
    private static final double NANOS_A_SECOND = 1e9;

    private long rate;
    private double tokens;
    private long filledAt;

    /** Returns the time until a token is available. */
    long nanosUntilFree(long perSecond, long now) {
        if (perSecond == Quota.NONE) {
            rate = perSecond;
            return 0;
        }
        // A new limit does not inherit the debt of the old one.
        tokens = rate != perSecond
                ? (double) perSecond
                : Math.min((double) rate, tokens + (now - filledAt) / NANOS_A_SECOND * rate);
        rate = perSecond;
        filledAt = now;
        return tokens >= 1 ? 0 : (long) Math.ceil((1 - tokens) * NANOS_A_SECOND / rate);
    }

    void take(long amount) {
        tokens -= (double) amount;
    }
}
