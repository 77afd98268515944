/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests that waiting continues on a slow machine but ends when there is no progress. */
final class ConditionPollerTest {
    private static final Duration MAX = Duration.ofSeconds(60);

    private final AtomicLong seconds = new AtomicLong();
    private final ConditionPoller waiting =
            new ConditionPoller(() -> Duration.ofSeconds(seconds.addAndGet(10)).toNanos());

    @Test
    void keepsWaitingWhileStateChanges() throws Exception {
        var came = waiting.whileChanging(MAX, () -> "stage " + seconds.get() / 50, () -> seconds.get() > 600);

        assertThat(came).isTrue();
    }

    @Test
    void givesUpWhenStateStopsChanging() throws Exception {
        var came = waiting.whileChanging(MAX, () -> "stage " + Math.min(3, seconds.get() / 50), () -> false);

        assertThat(came).isFalse();
        assertThat(seconds.get()).isBetween(200L, 300L);
    }
}
