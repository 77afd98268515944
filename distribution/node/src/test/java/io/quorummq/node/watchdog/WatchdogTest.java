/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.watchdog;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorummq.control.shard.EngineTerm.Phase;
import io.quorummq.replication.leadership.LogWriter.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the watchdog does about a hang, tick by tick and on one thread. */
final class WatchdogTest {
    /** The first tick begins the wait. */
    private static final int TICKS_TO_HANG = HangDetector.SILENT_TICKS_MAX + 1;

    private final List<String> events = new ArrayList<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final FakeThreads jvm = new FakeThreads();
    private Instant now = Instant.parse("2027-01-05T12:00:00Z");

    @TempDir
    private Path logs;

    @Test
    void respondingEngineIsLeftAloneAndNeverSampled() {
        var watchdog = standalone(new FakeEngine("0", Phase.SERVING));

        tick(watchdog, 1000);

        assertThat(events).isEmpty();
        assertThat(jvm.samples).isZero();
        assertThat(watchdog.isHealthy()).isTrue();
    }

    @Test
    void nodeRecoversWithoutExitIfTheThreadsOfAHungEngineEnd() {
        var hung = new FakeEngine("0", Phase.STOPPING);
        var watchdog = standalone(hung);

        tick(watchdog, TICKS_TO_HANG - 1);
        assertThat(events).isEmpty();
        tick(watchdog, 1);

        assertThat(events).containsExactly("abdicate 0");
        assertThat(watchdog.isHealthy()).isFalse();
        assertThat(watchdog.isAlive()).isTrue();
        assertThat(logs.resolve("hang-20270105T120000.000Z.txt"))
                .content()
                .contains("the broker of shard 0 is stuck while stopping", "the stacks");

        hung.phase = Phase.RELEASED;
        hung.hasEnded = true;
        tick(watchdog, 100);

        assertThat(events).containsExactly("abdicate 0");
        assertThat(watchdog.isHealthy()).isTrue();
    }

    @Test
    void nodeTransfersItsOtherShardsAndExitsIfThreadsCannotEnd() {
        var other = new FakeEngine("1", Phase.SERVING);
        var watchdog = standalone(new FakeEngine("0", Phase.STARTING), other);

        tick(watchdog, TICKS_TO_HANG + EngineWatch.END_TICKS_MAX - 1);
        assertThat(events).containsOnly("abdicate 0");
        tick(watchdog, 3);

        assertThat(events).contains("retire 1").doesNotContain("abdicate 1", "exit");
        assertThat(watchdog.isAlive()).isFalse();

        other.retirement.complete(null);
        tick(watchdog, 1);

        assertThat(events).endsWith("exit");
    }

    @Test
    void deadlockEndsTheProcessEvenIfNoShardCanBeTransferredGracefully() {
        var watchdog = standalone(new FakeEngine("0", Phase.SERVING));
        jvm.deadlocked = List.of("a", "b");

        tick(watchdog, Watchdog.DEADLOCK_CHECK_TICKS + Watchdog.HAND_OVER_TICKS_MAX + 1);

        assertThat(events).containsExactly("retire 0", "abdicate 0", "exit");
        assertThat(watchdog.warnings()).singleElement().asString().contains("node n1 hung once");
    }

    @Test
    void processEndsEvenIfLoggingAndRaftHangToo() {
        var watchdog = standalone(new FakeEngine("0", Phase.STOPPING));
        jvm.deadlocked = List.of("a", "b");

        for (var tick = 0; tick < Watchdog.DEADLOCK_CHECK_TICKS + Watchdog.EXIT_TICKS_MAX; tick++) {
            watchdog.tick();
        }

        assertThat(events).containsExactly("exit");
    }

    @Test
    void embeddedNodeIgnoresOtherDeadlocksAndKeepsGivingUpAHungShard() {
        var watchdog =
                watchdog(Optional.empty(), new FakeEngine("0", Phase.STOPPING), new FakeEngine("1", Phase.SERVING));
        jvm.deadlocked = List.of("application");

        tick(watchdog, TICKS_TO_HANG - 1);
        assertThat(watchdog.isHealthy()).isTrue();
        tick(watchdog, 100);

        assertThat(events).hasSize(100).containsOnly("abdicate 0");
        assertThat(watchdog.isAlive()).isFalse();
    }

    @Test
    void recurringHangsAreReportedAfterARestartAndTheirDumpsAreLimited() throws IOException {
        for (var restart = 0; restart < HangReports.FILES_MAX + 3; restart++) {
            now = now.plusSeconds(60);
            tick(standalone(new FakeEngine("0", Phase.STARTING)), TICKS_TO_HANG);
        }
        var registry = new SimpleMeterRegistry();

        try (var restarted = standalone()) {
            restarted.bindTo(registry);
            restarted.start();

            assertThat(restarted.warnings())
                    .containsExactly("node n1 hung 10 times in the last 24 hours; the newest thread dump is "
                            + logs.resolve("hang-20270105T121300.000Z.txt"));
            assertThat(registry.get("quorummq.watchdog.recent.hangs").gauge().value())
                    .isEqualTo(10);

            now = now.plus(HangReports.RECENT);
            restarted.periodicTasks().forEach(task -> task.action().run());

            assertThat(restarted.warnings()).isEmpty();
        }
        try (var files = Files.list(logs)) {
            assertThat(files).hasSize(HangReports.FILES_MAX);
        }
    }

    private Watchdog standalone(WatchedEngine... engines) {
        return watchdog(Optional.of(() -> events.add("exit")), engines);
    }

    private Watchdog watchdog(Optional<Runnable> exit, WatchedEngine... engines) {
        var watchdog = new Watchdog("n1", new HangReports(logs, () -> now), jvm, tasks::add, exit);
        List.of(engines).forEach(watchdog::watch);
        return watchdog;
    }

    private void tick(Watchdog watchdog, int ticks) {
        for (var tick = 0; tick < ticks; tick++) {
            watchdog.tick();
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }
    }

    private static final class FakeThreads implements JvmThreads {
        private List<String> deadlocked = List.of();
        private int samples;

        @Override
        public Activity sample() {
            samples++;
            return Activity.IDLE;
        }

        @Override
        public List<String> deadlockedThreads() {
            return deadlocked;
        }

        @Override
        public String dump() {
            return "the stacks";
        }
    }

    private final class FakeEngine implements WatchedEngine {
        private final String shard;
        private final CompletableFuture<Void> retirement = new CompletableFuture<>();
        private Phase phase;
        private boolean hasEnded;

        FakeEngine(String shard, Phase phase) {
            this.shard = shard;
            this.phase = phase;
        }

        @Override
        public String shard() {
            return shard;
        }

        @Override
        public Phase phase() {
            return phase;
        }

        @Override
        public Progress logProgress() {
            return new Progress(0, 0);
        }

        @Override
        public void probe(Consumer<String> next) {
            next.accept("a lock");
        }

        @Override
        public boolean hasEnded() {
            return hasEnded;
        }

        @Override
        public CompletableFuture<Void> retire() {
            events.add("retire " + shard);
            return retirement;
        }

        @Override
        public void abdicate(String reason) {
            events.add("abdicate " + shard);
        }
    }
}
