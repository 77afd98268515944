/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ConfirmationGapsTest {
    private final AtomicLong now = new AtomicLong();
    private final ConfirmationGaps gaps = new ConfirmationGaps(now::get);

    @Test
    void longestGapIsMeasuredFromTheResetAndIncludesAnOpenOne() {
        now.set(100);
        gaps.confirmed(90);
        gaps.reset();

        now.set(130);
        gaps.confirmed(101);
        now.set(140);
        assertThat(gaps.longest()).isEqualTo(Duration.ofNanos(30));

        now.set(200);
        assertThat(gaps.longest()).isEqualTo(Duration.ofNanos(70));
    }

    @Test
    void sendThatBeganEarlierDoesNotProveService() {
        assertThat(gaps.isServedSince(0)).isFalse();
        now.set(20);

        gaps.confirmed(5);
        assertThat(gaps.isServedSince(10)).isFalse();

        gaps.confirmed(15);
        assertThat(gaps.isServedSince(10)).isTrue();
    }
}
