/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class ClockSkewMonitorTest {
    private OptionalLong ahead = OptionalLong.empty();
    private final ClockSkewMonitor watch = new ClockSkewMonitor("n1", () -> ahead);

    @Test
    void warnsAboveTwoSecondsOfSkewUntilBackWithinOneSecond() {
        checkWithSkew(2_000);
        assertThat(watch.warnings()).isEmpty();

        checkWithSkew(-2_001);
        assertThat(watch.warnings()).contains("the clock of n1 is 2.0 s behind the cluster time");

        checkWithSkew(1_001);
        assertThat(watch.warnings()).contains("the clock of n1 is 1.0 s ahead of the cluster time");

        checkWithSkew(1_000);
        assertThat(watch.warnings()).isEmpty();
        assertThat(watch.aheadSeconds()).isEqualTo(1.0);
    }

    @Test
    void doesNotWarnWhileClusterTimeIsUnknown() {
        watch.check();

        assertThat(watch.warnings()).isEmpty();
        assertThat(watch.aheadSeconds()).isNull();
    }

    private void checkWithSkew(long millis) {
        ahead = OptionalLong.of(millis);
        watch.check();
    }
}
