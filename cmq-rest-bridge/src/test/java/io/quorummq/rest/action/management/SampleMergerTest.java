/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SampleMergerTest {
    @Test
    void samplesOfOtherTimesAreInterpolatedWhereAllShardsHaveSome() {
        var detailed = List.of(sample(0, 1), sample(10, 2), sample(20, 3), sample(30, 4), sample(40, 5));
        var coarse = List.of(sample(5, 100), sample(25, 300), sample(30, 0));

        assertThat(SampleMerger.merge(List.of(coarse, detailed)))
                .containsExactly(sample(10, 152), sample(20, 253), sample(30, 4));
    }

    @Test
    void shardWithoutSamplesLeavesNoHistory() {
        assertThat(SampleMerger.merge(List.of(List.of(sample(0, 1)), List.of())))
                .isEmpty();
    }

    private static Map<String, Object> sample(long time, long visible) {
        return Map.of("timeMillis", time, "visible", visible);
    }
}
