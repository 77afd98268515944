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
        var pause = Math.min(firstMillis * Math.pow(multiplier, Math.max(0, failures - 1)), (double) maxMillis);
        return Math.min(Math.round(jitter > 0 ? pause * (1 + random.nextDouble(-jitter, jitter)) : pause), maxMillis);
    }
}
