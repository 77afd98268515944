/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The schedule for retrying a push that the endpoint did not accept. */
public enum RetryPolicy {
    /** Retries three times, each after 10 to 20 seconds. */
    BACKOFF_RETRY(3) {
        @Override
        Duration delay(int failed, RandomGenerator random) {
            return Duration.ofMillis(random.nextLong(10_000, 20_001));
        }
    },

    /** Retries after 1, 2, 4 and so on up to 512 seconds, and then every 512 seconds, for about a day. */
    EXPONENTIAL_DECAY_RETRY(176) {
        @Override
        Duration delay(int failed, RandomGenerator random) {
            return Duration.ofSeconds(1L << Math.min(failed - 1, 9));
        }
    };

    private final int retries;

    RetryPolicy(int retries) {
        this.retries = retries;
    }

    /** Returns the delay after the given number of failed attempts, or an empty result if no retries are left. */
    public Optional<Duration> after(int failed, RandomGenerator random) {
        return failed > retries ? Optional.empty() : Optional.of(delay(failed, random));
    }

    abstract Duration delay(int failed, RandomGenerator random);
}
