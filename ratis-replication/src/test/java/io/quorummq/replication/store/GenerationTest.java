/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.message.ShardIds;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class GenerationTest {
    private static final Instant NOW = Instant.parse("2035-01-01T00:00:00Z");

    @Test
    void shardsOfARestoredClusterAndOfItsSplitsGetIdsThatAreFarApartAndExactInJavaScript() {
        var floor = new Generation(1).storageIdFloor(NOW);
        var first = ShardIds.above(floor, 0);
        var split = ShardIds.afterSplit(first + 1000, 2);

        assertThat(ShardIds.above(floor, 1) - first).isEqualTo(1L << 44);
        assertThat(split - first).isGreaterThan(2L << 44);
        assertThat(ShardIds.afterSplit(split, 2)).isEqualTo(split).isLessThan(1L << 53);
    }

    @Test
    void idsGrowWithTheGenerationAndTheClockButKeepEighteenDigits() {
        var ids = Stream.of(
                new Generation(1).storageIdFloor(NOW),
                new Generation(1).storageIdFloor(NOW.plusMillis(1)),
                new Generation(2).storageIdFloor(NOW),
                new Generation(1000).storageIdFloor(Instant.parse("9999-01-01T00:00:00Z")));

        assertThat(ids.map(floor -> ShardIds.above(floor, 15)))
                .isSorted()
                .doesNotHaveDuplicates()
                .allMatch(id -> id.toString().length() <= 18);
    }
}
