/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Runs the planner through random histories of faults and operator commands. {@link StepChecker} checks each step and
 * {@link OutcomeChecker} the results. {@code -Dquorummq.test.seed=} repeats a run.
 */
@LongGroup.Seeds
class PlannerSimulationTest {
    private static final int HISTORIES = LongGroup.isRunning() ? 10_000 : 2_000;

    private static final int HISTORIES_WITH_REASONS = 2_000;

    private final long seed = TestSeed.get();

    @Test
    void plannerNeverReducesLiveCopiesAndAlwaysSettles() {
        var reasons = new TreeSet<String>();

        for (var i = 0; i < HISTORIES; i++) {
            var steps = run(seed + i);
            if (i < HISTORIES_WITH_REASONS) {
                steps.forEach(step -> reasons.add(step.getClass().getSimpleName() + ": " + step.reason()));
            }
        }

        assertThat(String.join("\n", reasons))
                .as("the histories lead to every kind of step")
                .contains("is lost", "has too few copies", "more copies than configured", "Move: zone", "replicas and")
                .contains("has left the cluster", "has not finished", "too few copies would remain")
                .containsPattern("Move: n\\d+ has been silent")
                .containsPattern("Move: n\\d+ is being drained")
                .containsPattern("Abort: n\\d+ has been silent");
    }

    @Test
    void sameHistoryLeadsToTheSameSteps() {
        for (var i = 0; i < 20; i++) {
            assertThat(run(seed + i)).isEqualTo(run(seed + i));
        }
    }

    private static List<Step> run(long historySeed) {
        var history = new SimulatedHistory(historySeed);
        try {
            return history.run();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "Failed with -D" + TestSeed.PROPERTY + "=" + historySeed + ": " + e.getMessage() + "; "
                            + history.describe(),
                    e);
        }
    }
}
