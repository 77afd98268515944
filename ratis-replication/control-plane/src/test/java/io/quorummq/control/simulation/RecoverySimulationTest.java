/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the decisions of disaster recovery through random histories. A failure names the seed that repeats it as the first. */
@LongGroup.Seeds
@Timeout(value = 1, unit = TimeUnit.HOURS)
class RecoverySimulationTest {
    private static final int DEFAULT_HISTORIES = 300;
    private static final int HISTORIES = Integer.getInteger("quorummq.test.simulation.histories", DEFAULT_HISTORIES);

    private final long seed = TestSeed.get();

    @Test
    void sitesKeepACopyAndOnePrimary() {
        run(
                SiteHistory::run,
                HISTORIES,
                "switchover command",
                "cancel command",
                "promote command",
                "remove command",
                "switchover of a damaged copy",
                "failed verification",
                "failed start",
                "files taken back",
                "former files deleted");
    }

    @Test
    void recoveredShardKeepsItsSurvivorsMessagesAndItsOldReplicas() {
        run(ShardRecoveryHistory::run, Math.max(1, HISTORIES / 10), "recovery from replica", "crash inside a task");
    }

    private void run(LongFunction<EventLoop> history, int count, String... expected) {
        var reached = new TreeMap<String, Integer>();
        for (var i = 0; i < count; i++) {
            history.apply(seed + i).counts().forEach((what, times) -> reached.merge(what, times, Integer::sum));
        }
        System.getLogger(getClass().getName()).log(System.Logger.Level.INFO, count + " histories: " + reached);

        assertThat(history.apply(seed).fingerprint())
                .isEqualTo(history.apply(seed).fingerprint());
        if (HISTORIES >= DEFAULT_HISTORIES) {
            assertThat(reached).containsKeys(expected);
        }
    }
}
