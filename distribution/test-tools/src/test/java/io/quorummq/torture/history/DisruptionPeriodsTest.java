/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class DisruptionPeriodsTest {
    private final DisruptionPeriods disturbances = new DisruptionPeriods();

    @Test
    void periodIsUndisruptedIfItOverlapsNoDisruption() {
        disturbances.begin(10);
        disturbances.begin(15);
        disturbances.end(20);

        assertThat(disturbances.isUndisrupted(0, 9)).isTrue();
        assertThat(disturbances.isUndisrupted(0, 10)).isFalse();
        assertThat(disturbances.isUndisrupted(12, 13)).isFalse();
        assertThat(disturbances.isUndisrupted(20, 30)).isFalse();
        assertThat(disturbances.isUndisrupted(21, DisruptionPeriods.NEVER - 1)).isTrue();
    }

    @Test
    void undisruptedPeriodBeginsWhenAllDisruptionsHaveEnded() {
        disturbances.add(10, 20);
        disturbances.begin(40);

        assertThat(disturbances.undisruptedSince(9)).isEqualTo(Long.MIN_VALUE);
        assertThat(disturbances.undisruptedSince(15)).isEqualTo(15);
        assertThat(disturbances.undisruptedSince(30)).isEqualTo(20);
        assertThat(disturbances.undisruptedSince(50)).isEqualTo(50);
    }

    @Test
    void ongoingDisruptionHasNoEnd() {
        disturbances.begin(10);

        assertThat(disturbances.isUndisrupted(0, 9)).isTrue();
        assertThat(disturbances.isUndisrupted(100, 200)).isFalse();
    }

    @Test
    void disruptionsReportedLateAreIncluded() {
        disturbances.add(40, 50);
        disturbances.add(10, 20);
        disturbances.add(15, 30);
        disturbances.add(0, 5);
        disturbances.add(29, 45);

        assertThat(disturbances.isUndisrupted(6, 9)).isTrue();
        assertThat(disturbances.isUndisrupted(32, 34)).isFalse();
        assertThat(disturbances.isUndisrupted(46, 100)).isFalse();
        assertThat(disturbances.isUndisrupted(51, 100)).isTrue();
    }

    @Test
    void overlappingDisruptionsEachAffectClientsForLimitedTime() {
        var felt = DisruptionPeriods.FELT_NANOS_MAX;
        disturbances.begin(10);
        disturbances.begin(15);
        disturbances.end(20);
        disturbances.add(40, 50);
        disturbances.add(18, 30);
        disturbances.add(32, 35);

        assertThat(disturbances.startsAffecting(0)).containsExactly(10, 15, 32, 40);
        assertThat(disturbances.startsAffecting(felt + 11)).containsExactly(15, 32, 40);
    }
}
