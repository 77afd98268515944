/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class GuessLimiterTest {
    @Test
    void guessesStopOnlyTheirOwnUserAtTheirOwnHostAndOnlyForASecond() {
        var nanos = new AtomicLong();
        var limiter = new GuessLimiter(nanos::get);

        for (var port = 0; port < GuessLimiter.FAILURES_PER_SECOND_MAX; port++) {
            assertThat(limiter.allows("shop", "first:" + port)).isTrue();
            limiter.failed("shop", "first:" + port);
        }

        assertThat(limiter.allows("shop", "first:999")).isFalse();
        assertThat(limiter.allows("till", "first:999")).isTrue();
        assertThat(limiter.allows("shop", "second:999")).isTrue();
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThat(limiter.allows("shop", "first:999")).isTrue();
    }
}
