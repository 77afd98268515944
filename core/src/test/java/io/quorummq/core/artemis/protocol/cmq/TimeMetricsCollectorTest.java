/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.cmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.queue.DelayHorizon;
import io.quorummq.core.queue.TimingStatistics;
import io.quorummq.core.queue.TimingStatistics.LatenessCount;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the broker's statistics on delayed messages and leases. */
final class TimeMetricsCollectorTest {
    private static final Duration PATIENCE = Duration.ofSeconds(15);
    private static final Duration DAY = Duration.ofDays(1);
    private static final String ORDERS = "orders";

    private final SettableClock clock = new SettableClock();

    @TempDir
    Path home;

    private TestEngine engine() {
        return TestEngine.with(home, "", EngineSettings.DEFAULT, clock);
    }

    @Test
    void delayHorizonCountsSurviveRestart() {
        try (var engine = engine()) {
            engine.create();
            assertThat(engine.counts(ORDERS).nextDelayed()).isEmpty();
            assertThat(statistics(engine).next()).isEmpty();
            engine.sendTo(ORDERS, "in memory", Duration.ofSeconds(100));
            engine.sendTo(ORDERS, "fine", Duration.ofMinutes(30));
            engine.sendTo(ORDERS, "coarse", DAY.multipliedBy(10));
            engine.sendTo(ORDERS, "far", DAY.multipliedBy(300));
            var expected = Map.of(
                    DelayHorizon.MEMORY, 1L,
                    DelayHorizon.MINUTE, 0L,
                    DelayHorizon.HOUR, 1L,
                    DelayHorizon.DAY, 0L,
                    DelayHorizon.MONTH, 1L,
                    DelayHorizon.LATER, 1L);
            assertThat(statistics(engine).delayed()).isEqualTo(expected);

            engine.restart();
            await().atMost(PATIENCE).until(() -> statistics(engine).counted());

            assertThat(statistics(engine).delayed()).isEqualTo(expected);
            assertThat(statistics(engine).next())
                    .hasValueSatisfying(next ->
                            assertThat(next).isCloseTo(in(Duration.ofSeconds(100)), within(10, ChronoUnit.SECONDS)));
            assertThat(engine.counts(ORDERS).nextDelayed())
                    .isEqualTo(statistics(engine).next());
        }
    }

    @Test
    void nextDueTimeIsKnownWhileBucketIsBeingRead() {
        try (var engine = engine()) {
            engine.create();
            engine.sendTo(ORDERS, "soon", Duration.ofMinutes(30));
            engine.sendTo(ORDERS, "later", DAY);

            clock.advance(Duration.ofMinutes(30).minusSeconds(10));

            // Its bucket is opened twenty seconds early, and the index no longer counts it in any horizon after that.
            await().atMost(PATIENCE).until(() -> statistics(engine).delayed(DelayHorizon.MINUTE) == 1);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(statistics(engine).untilNext())
                            .hasValueSatisfying(left ->
                                    assertThat(left).isBetween(Duration.ofSeconds(-5), Duration.ofSeconds(10))));
            clock.advance(Duration.ofMinutes(1));
            assertThat(engine.receive(1, PATIENCE)).hasSize(1);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(statistics(engine).untilNext())
                            .hasValueSatisfying(left -> assertThat(left).isGreaterThan(Duration.ofHours(23))));
        }
    }

    @Test
    void deliveriesMovesAndLeasesAreCounted() {
        try (var engine = engine()) {
            engine.create();
            engine.sendTo(ORDERS, "moved", Duration.ofHours(20));
            clock.advance(Duration.ofHours(20).minusMinutes(4));
            await().atMost(PATIENCE).until(() -> statistics(engine).moves() == 1);
            assertThat(statistics(engine).delivered()).allMatch(late -> late.messages() == 0);

            clock.advance(Duration.ofHours(2));
            assertThat(engine.receive(1, PATIENCE)).hasSize(1);

            var figures = statistics(engine);
            assertThat(figures.delivered()).extracting(LatenessCount::messages).containsExactly(0L, 0L, 0L, 0L, 1L);
            assertThat(figures.leases().messages()).isEqualTo(1);
            assertThat(figures.leases().bytes()).isPositive();
            assertThat(figures.leases().expired()).isZero();

            clock.advance(Duration.ofMinutes(1));
            var again = engine.receive(1, PATIENCE);
            engine.delete(ORDERS, again.get(0));

            assertThat(statistics(engine).leases()).isEqualTo(new TimingStatistics.LeaseStatistics(0, 0, 1));
        }
    }

    private static TimingStatistics statistics(TestEngine engine) {
        return engine.broker().timeFigures();
    }

    private Instant in(Duration time) {
        return clock.instant().plus(time);
    }
}
