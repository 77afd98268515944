/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import java.util.stream.DoubleStream;

/**
 * A token bucket with a burst of one second. It can go into debt, so that a request larger than the burst is admitted
 * and paid for afterwards. If other shards draw on the same limit, it is filled at this shard's share of the rate.
 */
final class TokenBucket {
    private static final double NANOS_A_SECOND = 1e9;

    private long limit;
    private double tokens;
    private long filledAt;
    private double takenSinceSample;
    private double debtAtSample;

    /** The rates of the other shards in ascending order. */
    private double[] others = {};

    /** Returns the time until a token is available. */
    long nanosUntilFree(long perSecond, long now) {
        if (perSecond == Quota.NONE) {
            limit = perSecond;
            return 0;
        }
        var rate = share(perSecond);
        var burst = Math.max(1, rate);
        // A new limit does not inherit the debt of the old one.
        tokens = limit != perSecond ? burst : Math.min(burst, tokens + (now - filledAt) / NANOS_A_SECOND * rate);
        limit = perSecond;
        filledAt = now;
        return tokens >= 1 ? 0 : (long) Math.ceil((1 - tokens) * NANOS_A_SECOND / rate);
    }

    /** Returns the max-min fair share: shards that use less than an equal part keep that, and the rest is divided. */
    double share(long perSecond) {
        var rest = (double) perSecond;
        var shards = others.length + 1;
        for (var used : others) {
            if (used * shards < rest) {
                rest -= used;
                shards--;
            }
        }
        return rest / shards;
    }

    void take(long amount) {
        tokens -= (double) amount;
        takenSinceSample += (double) amount;
    }

    /**
     * Returns the tokens per second that were paid for since the last call. A debt counts while it is being repaid, so
     * that the other shards leave room for that.
     */
    double sample(long perSecond, long now, long elapsedNanos) {
        var debt = nanosUntilFree(perSecond, now) == 0 ? 0 : Math.max(0, -tokens);
        var paid = takenSinceSample + debtAtSample - debt;
        takenSinceSample = 0;
        debtAtSample = debt;
        return Math.max(0, paid) * NANOS_A_SECOND / Math.max(1, elapsedNanos);
    }

    void shareWith(DoubleStream rates) {
        others = rates.sorted().toArray();
    }
}
