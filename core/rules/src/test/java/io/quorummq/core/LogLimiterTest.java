/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class LogLimiterTest {
    private Instant now = Instant.EPOCH;
    private final LogLimiter limiter = new LogLimiter(Duration.ofMinutes(1), () -> now);

    @Test
    void eachKindIsAllowedOncePerInterval() {
        assertThat(limiter.allows("disk")).isTrue();

        now = now.plusSeconds(59);
        assertThat(limiter.allows("disk")).isFalse();
        assertThat(limiter.allows("memory")).isTrue();

        now = now.plusSeconds(1);
        assertThat(limiter.allows("disk")).isTrue();
        assertThat(limiter.allows("memory")).isFalse();
    }
}
