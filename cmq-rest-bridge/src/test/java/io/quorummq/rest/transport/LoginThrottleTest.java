/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LoginThrottleTest {
    private Instant now = Instant.EPOCH;
    private final LoginThrottle throttle = new LoginThrottle(() -> now);

    @Test
    void fiveFailuresBlockOneUserAtOneAddressForAMinute() {
        assertThat(IntStream.range(0, 9).filter(n -> throttle.allows("here", "shop")))
                .hasSize(5);

        assertThat(throttle.allows("there", "shop")).isTrue();
        assertThat(throttle.allows("here", "support")).isTrue();
        now = now.plusSeconds(60);
        assertThat(throttle.allows("here", "shop")).isTrue();
    }

    @Test
    void addressesBeyondAThousandShareOneLimitForExistingUsersUntilTheOthersExpire() {
        assertThat(IntStream.range(0, 1100).filter(n -> throttle.allows("address" + n, "shop")))
                .hasSize(1000);
        assertThat(IntStream.range(1000, 1100).filter(n -> throttle.allowsExisting("address" + n, "shop")))
                .hasSize(5);

        now = now.plusSeconds(60);
        assertThat(throttle.allows("new", "shop")).isTrue();
    }

    @Test
    void forgivenNamesAreNotRemembered() {
        for (var n = 0; n < 100; n++) {
            throttle.allows("here", "user" + n);
            throttle.forgive("here", "user" + n);
        }

        assertThat(throttle.size()).isOne();
    }

    @Test
    void addressIsLimitedToThirtyFailuresDespiteSuccesses() {
        throttle.allows("here", "shop");
        throttle.forgive("here", "shop");

        assertThat(IntStream.range(0, 99).filter(n -> throttle.allows("here", "user" + n)))
                .hasSize(30);
    }
}
