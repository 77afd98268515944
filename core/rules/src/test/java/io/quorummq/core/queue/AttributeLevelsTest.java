/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.message.QueueName;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class AttributeLevelsTest {
    static Stream<QueueAttributes> outsideCmqRanges() {
        return Stream.of(
                QueueAttributes.UNSET.withMaxMessages(999_999),
                QueueAttributes.UNSET.withRetention(Duration.ofDays(16)),
                QueueAttributes.UNSET.withDeadLetterPolicy(
                        new DeadLetterPolicy.ByAge(new QueueName("dead"), Duration.ofDays(1))));
    }

    @ParameterizedTest
    @MethodSource("outsideCmqRanges")
    void valueOutsideCmqRangesWaitsForTheUpgrade(QueueAttributes attributes) {
        assertThatThrownBy(() -> AttributeLevels.require(needed -> needed <= 5, attributes))
                .hasMessageContaining("need an upgrade");
        assertThatNoException().isThrownBy(() -> AttributeLevels.require(FeatureLevel.LATEST, attributes));
    }
}
