/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.util.random.RandomGenerator;

/**
 * The growing pauses between the attempts to deliver a message.
 *
 * @param jitter the fraction by which a pause is randomly shortened or lengthened, up to the maximum
 */
public record BackOff(long firstMillis, double multiplier, long maxMillis, double jitter) {
    /** Returns the pause after the given number of failed attempts. */
    public long millisAfter(int failures, RandomGenerator random) {
        return deviatingMillis(failures, jitter > 0 ? random.nextDouble(-jitter, jitter) : 0);
    }

    /** Returns the shortest result of {@link #millisAfter}. */
    public long minMillisAfter(int failures) {
        return deviatingMillis(failures, -jitter);
    }

    /** Returns the longest result of {@link #millisAfter}. */
    public long maxMillisAfter(int failures) {
        return deviatingMillis(failures, jitter);
    }

    private long deviatingMillis(int failures, double deviation) {
        var pause = Math.min(firstMillis * Math.pow(multiplier, Math.max(0, failures - 1)), (double) maxMillis);
        return Math.min(Math.round(pause * (1 + deviation)), maxMillis);
    }
}
