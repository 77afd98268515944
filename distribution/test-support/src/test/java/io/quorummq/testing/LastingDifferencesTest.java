/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class LastingDifferencesTest {
    @Test
    void onlyAConstantDifferenceLasts() {
        var samples = List.of(Map.of("lost", 1, "busy", 1, "settled", 1), Map.of("lost", 1, "busy", 2, "new", 1))
                .iterator();
        var differences = new LastingDifferences<>(samples::next, Duration.ZERO);

        assertThat(differences.poll()).isTrue();
        assertThat(differences.remaining()).containsOnlyKeys("lost");
    }

    @Test
    void earlyChangeDoesNotExcuseADifference() {
        var samples = List.of(Map.of("lost", 2), Map.of("lost", 1)).iterator();
        var differences = new LastingDifferences<>(samples::next, Duration.ofDays(1));

        assertThat(differences.poll()).isFalse();
        assertThat(differences.remaining()).containsEntry("lost", 1);
    }
}
