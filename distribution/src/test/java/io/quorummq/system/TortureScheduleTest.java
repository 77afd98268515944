/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.Checkout;
import io.quorummq.testing.Rotation;
import io.quorummq.torture.fault.Fault;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class TortureScheduleTest {
    private static final int BUILDS = 200;
    private static final List<String> ALL =
            TortureSchedule.ALL_FAULTS.stream().map(Fault::name).toList();

    @Test
    void completeRunInjectsEveryFault() {
        assertThat(faults(1, true)).hasSameElementsAs(ALL);
    }

    @Test
    void everyFaultHasItsTurn() {
        assertThat(LongStream.range(0, BUILDS).boxed().flatMap(seed -> faults(seed, false).stream()))
                .hasSameElementsAs(ALL);
    }

    @Test
    void everyBuildHasLeaderKillPartitionPowerCutAndInterruptedSplit() {
        for (var seed = 0; seed < BUILDS; seed++) {
            assertThat(faults(seed, false))
                    .contains("kill-leader", "partition-leader", "power-cut-all")
                    .anyMatch(name -> name.startsWith("split-"))
                    .isEqualTo(faults(seed, false));
        }
    }

    private static List<String> faults(long seed, boolean isComplete) {
        return TortureSchedule.of(new Rotation(Checkout.current(), seed, isComplete)).values().stream()
                .flatMap(Set::stream)
                .toList();
    }
}
