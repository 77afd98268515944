/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NameRangesTest {
    private static final int HOME = 1;
    private static final NameRanges FIRST = NameRanges.NONE.with(range("c", "p"), 2);
    private static final NameRanges SECOND = FIRST.with(NameRange.ofPrefix("Jobs"), 3);

    @ParameterizedTest
    @CsvSource({"b, 1", "c, 2", "job, 2", "jobs, 3", "JOBS.eu, 3", "jobt, 2", "p, 1", "job::s, 2", "jobs::a, 3"})
    void nameBelongsToTheShardOfItsRangeInAnyCase(String name, int shard) {
        assertThat(SECOND.shardOf(name, HOME)).isEqualTo(shard);
    }

    @Test
    void shardsKeepWhatWasNotSplitOffThem() {
        assertThat(SECOND.shards(HOME)).containsExactly(1, 2, 3);
        assertThat(SECOND.of(HOME, HOME)).containsExactly(range("", "c"), new NameRange("p", Optional.empty()));
        assertThat(SECOND.of(2, HOME)).containsExactly(range("c", "jobs"), range("jobt", "p"));
    }

    @Test
    void repeatedOrLateSplitChangesNothing() {
        assertThat(SECOND.with(range("c", "p"), 2)).isEqualTo(SECOND);
        assertThat(FIRST.merge(SECOND)).isEqualTo(SECOND.merge(FIRST)).isEqualTo(SECOND);
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "a@", "z", "a b,c:d~%0041/$\\", "订单", "a\uffff", "\uffff", "\ud83d\udfff"})
    void prefixHasExactlyItsNamesAndCanBeStored(String prefix) {
        var range = NameRange.ofPrefix(prefix);
        var ranges = NameRanges.NONE.with(range, 2);

        assertThat(range.contains(prefix + "\uffff")).isTrue();
        assertThat(range.contains(prefix.substring(0, prefix.length() - 1))).isFalse();
        assertThat(range.contains("a_")).isFalse();
        assertThat(ranges.text()).matches("[a-z0-9%~:]+");
        assertThat(NameRanges.parse(ranges.text())).isEqualTo(ranges);
    }

    @Test
    void storedFormIsStable() {
        assertThat(SECOND.text()).isEqualTo("c~jobs:2,jobs~jobt:3,jobt~p:2");
        assertThat(NameRanges.parse("").isEmpty()).isTrue();
    }

    @Test
    void rangeWithoutNamesIsRejected() {
        assertThatThrownBy(() -> range("m", "M")).hasMessageContaining("sorts after its start 'm'");
    }

    private static NameRange range(String from, String to) {
        return new NameRange(from, Optional.of(to));
    }
}
