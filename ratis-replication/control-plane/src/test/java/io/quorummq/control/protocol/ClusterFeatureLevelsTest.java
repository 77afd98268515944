/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class ClusterFeatureLevelsTest {
    @Test
    void levelRisesToHighestLevelSupportedByAllNodes() {
        var levels = new ClusterFeatureLevels(1, Map.of("n1", 3, "n2", 2, "n3", 3));

        assertThat(levels.highestCommonLevel()).isEqualTo(2);
        assertThat(levels.heldBackBy()).containsExactly("n2");
        assertThat(levels.incompatibilityWarning()).isEmpty();
    }

    @Test
    void unresponsiveNodeHoldsBackLevel() {
        var levels = new ClusterFeatureLevels(1, Map.of("n1", 2, "n2", 2, "n3", ClusterFeatureLevels.UNKNOWN));

        assertThat(levels.highestCommonLevel()).isLessThan(1);
        assertThat(levels.heldBackBy()).containsExactly("n3");
    }

    @Test
    void noNodeHoldsBackLevelWhenNoneSupportsHigherOne() {
        assertThat(new ClusterFeatureLevels(2, Map.of("n1", 2, "n2", ClusterFeatureLevels.UNKNOWN)).heldBackBy())
                .isEmpty();
    }

    @Test
    void warnsAboutNodeBelowCurrentLevel() {
        var levels = new ClusterFeatureLevels(2, Map.of("n1", 2, "n2", 1, "n3", ClusterFeatureLevels.UNKNOWN));

        assertThat(levels.incompatibilityWarning())
                .contains(
                        "n2 is too old for feature level 2 of the cluster and cannot become the leader: install the version that the other nodes run");
    }
}
