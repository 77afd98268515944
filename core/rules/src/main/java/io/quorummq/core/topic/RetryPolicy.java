/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.BackOff;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The schedule for retrying a push that the endpoint did not accept. */
public enum RetryPolicy {
    /** Retries three times, each after 10 to 20 seconds. */
    BACKOFF_RETRY(3, new BackOff(15_000, 1, 20_000, 1.0 / 3)),
    /** Retries after 1, 2, 4 and so on up to 512 seconds, and then every 512 seconds, for about a day. */
    EXPONENTIAL_DECAY_RETRY(176, new BackOff(1000, 2, 512_000, 0));

    private final int retries;

    @SuppressWarnings("ImmutableEnumChecker") // It is a record of numbers.
    private final BackOff backOff;

    RetryPolicy(int retries, BackOff backOff) {
        this.retries = retries;
        this.backOff = backOff;
    }

    /** Returns the delay after the given number of failed attempts, or an empty result if no retries are left. */
    public Optional<Duration> after(int failed, RandomGenerator random) {
        return failed > retries
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(backOff.millisAfter(failed, random)));
    }
}
