/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.watchdog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.shard.EngineTerm.Phase;
import io.quorummq.replication.leadership.LogWriter.Progress;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests after how many ticks a wait counts as a hang. */
final class HangDetectorTest {
    private static final int NEVER = -1;
    private static final int HOUR = 3600;

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            lock held by a waiting thread         | SERVING  | IDLE      | false | 30
            one queue stuck while others write    | SERVING  | IDLE      | true  | 120
            endless loop, or plugin that is stuck | SERVING  | WORKING   | false | 300
            large purge                           | SERVING  | WORKING   | true  | -1
            slow plugin, or a long scan of pages  | SERVING  | ADVANCING | false | -1
            stuck start                           | STARTING | IDLE      | false | 30
            loading a large journal               | STARTING | WORKING   | false | -1
            stuck stop                            | STOPPING | IDLE      | false | 30
            stuck stop in the background          | RELEASED | IDLE      | false | 120
            """)
    void waitIsAHangAfterItsLimit(String situation, Phase phase, Activity activity, boolean writes, int ticks) {
        assertThat(ticksUntilHang(
                        phase, tick -> writes ? new Progress(tick, tick) : new Progress(0, 0), tick -> activity))
                .as(situation)
                .isEqualTo(ticks);
    }

    @Test
    void logThatDoesNotCommitIsNoHangOfTheEngine() {
        assertThat(ticksUntilHang(Phase.SERVING, tick -> new Progress(1, 0), tick -> Activity.IDLE))
                .isEqualTo(NEVER);
    }

    @Test
    void backlogOnASlowDiskCountsAsOneTick() {
        var entries = 160;
        var ticksPerEntry = 15;

        var ticks = ticksUntilHang(
                Phase.SERVING,
                tick -> new Progress(entries, Math.min(entries, tick / ticksPerEntry)),
                tick -> Activity.IDLE);

        assertThat(ticks).isEqualTo(entries * ticksPerEntry + HangDetector.SILENT_TICKS_MAX);
    }

    @Test
    void samplesThatMissALongTaskDoNotAddUp() {
        var ticks = ticksUntilHang(
                Phase.SERVING,
                tick -> new Progress(tick / 20, tick / 20),
                tick -> tick % 3 == 0 ? Activity.IDLE : Activity.WORKING);

        assertThat(ticks).isEqualTo(NEVER);
    }

    @Test
    void occasionalOtherWorkOnlyDelaysTheVerdict() {
        var ticks = ticksUntilHang(
                Phase.SERVING, tick -> new Progress(0, 0), tick -> tick % 10 == 0 ? Activity.WORKING : Activity.IDLE);

        assertThat(ticks).isBetween(31, 40);
    }

    private static int ticksUntilHang(Phase phase, IntFunction<Progress> log, IntFunction<Activity> threads) {
        var detector = new HangDetector(phase, log.apply(0));
        for (var tick = 1; tick <= HOUR; tick++) {
            var activity = threads.apply(tick);
            if (detector.tick(log.apply(tick), () -> activity).isPresent()) {
                return tick;
            }
        }
        return NEVER;
    }
}
