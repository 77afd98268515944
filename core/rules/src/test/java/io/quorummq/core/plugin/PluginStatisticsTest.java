/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests when a policy counts as slow. */
final class PluginStatisticsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final PluginStatistics statistics = new PluginStatistics(nanos::get);

    private void call(boolean isCheck, int times, long millis) {
        for (var i = 0; i < times; i++) {
            var begun = statistics.begin(isCheck);
            nanos.addAndGet(millis * 1_000_000);
            statistics.end(isCheck, begun);
            statistics.sample();
        }
    }

    @Test
    void onePauseBusyPolicyAndSlowListenerAreNoProblem() {
        call(true, 1, 1000);
        assertThat(statistics.problems()).isEmpty();
        call(true, 5000, 1);
        call(false, 10, 1000);
        assertThat(statistics.problems()).isEmpty();
    }

    @Test
    void slowPolicyIsReportedForAMinute() {
        call(true, 100, 50);
        assertThat(statistics.problems()).containsExactly("is slow: it takes 50 ms per message");

        nanos.addAndGet(Duration.ofSeconds(61).toNanos());
        statistics.sample();
        assertThat(statistics.problems()).isEmpty();
    }
}
