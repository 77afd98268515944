/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.INFO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Runs three replicas with the production state machine, files, fence and log writer on simulated disks and a simulated
 * Raft log. {@code -Dquorummq.test.seed=} repeats a run, and {@code -Dquorummq.test.simulation.steps=} sets its length.
 *
 * <p>After each step, the files of a replica equal those of a model, every acknowledged entry has taken effect, and the
 * effective entries of a term are a prefix of what its only writer sent. A disk that falsely reports an fsync must
 * cause a failure, which tests the simulation itself.
 */
@LongGroup.Seeds
final class ConsensusSimulationTest {
    private static final System.Logger LOG = System.getLogger(ConsensusSimulationTest.class.getName());
    private static final long STEPS = Long.getLong("quorummq.test.simulation.steps", 200_000);
    private static final int STEPS_A_WORLD = 10_000;
    private static final int LYING_WORLDS_MAX = 200;

    private final long seed = TestSeed.get();

    @Test
    void replicasStayConsistentAndKeepAcknowledgedWritesUnderFaults() {
        var counts = new TreeMap<String, Long>();
        long started = System.nanoTime();
        for (long done = 0, world = seed; done < STEPS; done += STEPS_A_WORLD, world++) {
            run(world, counts);
        }
        LOG.log(INFO, "{0} steps, {1} s, {2}", STEPS, (System.nanoTime() - started) / 1e9, counts);
        assertThat(counts).containsKeys("installations", "leaderships begun", "deaths", "hashes", "acknowledgements");
    }

    @Test
    void detectsDiskThatIgnoresFsync() {
        for (var lie : List.of("data/.+", "data", "manifest.tmp", "")) {
            long world = 0;
            while (world < LYING_WORLDS_MAX && !isDetected(world, lie)) {
                world++;
            }
            LOG.log(INFO, "an fsync of \"{0}\" that does nothing is found in world {1}", lie, world);
            assertThat(world)
                    .as("worlds before a lie about \"%s\" is found", lie)
                    .isLessThan(LYING_WORLDS_MAX);
        }
    }

    private static boolean isDetected(long worldSeed, String lie) {
        var world = new ConsensusSimulation(worldSeed);
        world.lieAboutFsync(path -> path.matches(lie));
        try {
            for (int i = 0; i < STEPS_A_WORLD; i++) {
                world.step();
            }
            world.healAndCheck();
            return false;
        } catch (IOException | RuntimeException | AssertionError e) {
            LOG.log(DEBUG, "found", e);
            return true;
        }
    }

    private static void run(long worldSeed, Map<String, Long> counts) {
        var world = new ConsensusSimulation(worldSeed);
        try {
            for (int i = 0; i < STEPS_A_WORLD; i++) {
                world.step();
            }
            world.healAndCheck();
        } catch (Exception | AssertionError e) {
            throw new AssertionError(
                    "world " + worldSeed + ", step " + world.steps() + ": " + e + "\nbefore it: "
                            + String.join(", ", world.lastSteps()),
                    e);
        }
        world.promises().counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
    }
}
