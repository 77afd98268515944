/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ThrottleDelaysTest {
    private long now = -Duration.ofMillis(50).toNanos();
    private final ThrottleDelays pauses = new ThrottleDelays(() -> now);

    @Test
    void rejectionsOfOneAccountAreStaggeredWithoutDelayingOthers() {
        var crowd = millis("loud", 1000);

        assertThat(crowd).startsWith(100L, 110L, 120L).endsWith(2000L, 2000L).isSorted();
        assertThat(millis("other", 1)).containsExactly(100L);
    }

    @Test
    void pauseStaysLongWhileRejectionsArePendingAndThenResets() {
        millis("loud", 50);

        now += Duration.ofMillis(100).toNanos();
        pauses.ended("loud");
        assertThat(millis("loud", 1)).containsExactly(500L);

        now += Duration.ofSeconds(1).toNanos();
        assertThat(millis("loud", 1)).containsExactly(100L);
    }

    private List<Long> millis(String account, int refusals) {
        return Stream.generate(() -> pauses.next(account).toMillis())
                .limit(refusals)
                .toList();
    }
}
