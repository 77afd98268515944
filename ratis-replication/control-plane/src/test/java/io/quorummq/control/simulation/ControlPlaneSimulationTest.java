/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Runs the control plane through random {@link History histories}. A failure names the seed that repeats it as the
 * first history.
 *
 * <p>A history has concurrent commands, lost and repeated calls, full disks, and crashes around each commit and file
 * change. Adding and removing nodes, automatic splits, backups, outboxes and credentials are not part of it.
 * {@code SimulatedOwnership} and {@code SimulatedSplitEngine} repeat rules of the engine, and must change with them.
 *
 * <p>{@code -Dquorummq.test.simulation.histories=} sets the number of histories, and
 * {@code -Dquorummq.test.simulation.trace=} the number of events that a failure prints.
 */
@LongGroup.Seeds
class ControlPlaneSimulationTest {
    private static final int HISTORIES = Integer.getInteger("quorummq.test.simulation.histories", 100);

    private static final int HISTORIES_WITH_EVERYTHING = 100;

    private final long seed = TestSeed.get();

    @Test
    void invariantsHoldInEveryHistory() {
        var reached = new TreeMap<String, Integer>();

        for (var i = 0; i < HISTORIES; i++) {
            History.run(seed + i).counts().forEach((what, count) -> reached.merge(what, count, Integer::sum));
        }

        if (HISTORIES >= HISTORIES_WITH_EVERYTHING) {
            assertThat(reached)
                    .containsKeys(
                            "tenant split finished",
                            "range split finished",
                            "move",
                            "healing",
                            "replica deleted",
                            "tenant created",
                            "tenant deleted",
                            "shard-add",
                            "shard-transfer",
                            "config-apply",
                            "crash inside a task");
        }
    }

    @Test
    void seedRepeatsItsHistory() {
        for (var i = 0; i < 3; i++) {
            assertThat(History.run(seed + i).fingerprint())
                    .isEqualTo(History.run(seed + i).fingerprint());
        }
    }
}
