/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RateLimiterTest {
    private long now;
    private Tenant tenant = new Tenant(new TenantName("acme"), Map.of(Quota.REQUESTS, 10L, Quota.BYTES, 1000L));
    private final RateLimiter limiter =
            new RateLimiter(quota -> tenant.limit(quota), quota -> quota.exceededBy(tenant), () -> now);

    @Test
    void admitsABurstOfOneSecondAndThenTheRate() {
        assertThat(admitted(TrafficClass.SEND, 1)).isEqualTo(10);
        now += 500_000_000;
        assertThat(admitted(TrafficClass.SEND, 1)).isEqualTo(5);
        now += 3_600_000_000_000L;
        assertThat(admitted(TrafficClass.SEND, 1)).isEqualTo(10);
    }

    @Test
    void largeMessageIsAdmittedAndItsDebtDelaysOnlySends() {
        assertThat(admitted(TrafficClass.SEND, 2999)).isEqualTo(1);
        assertThat(limiter.nanosUntilFree()).isEqualTo(2_000_000_000L);
        assertThat(admitted(TrafficClass.RECEIVE, 0)).isEqualTo(10);
        tenant = tenant.with(Map.of(Quota.BYTES, 5L));
        assertThat(limiter.nanosUntilFree()).isZero();
    }

    private int admitted(TrafficClass traffic, long bytes) {
        var count = 0;
        while (count < 100 && catchThrowable(() -> limiter.admit(traffic, Duration.ZERO)) == null) {
            limiter.sent(() -> bytes);
            count++;
        }
        return count;
    }
}
