/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;

/**
 * Tests adaptive election timeouts that are configured as 500 to 1000 ms and updated five times a second, using a clock
 * that the test advances.
 */
final class ElectionTimeoutsTest {
    private static final Duration LOOK = Duration.ofMillis(200);

    private final AtomicLong nanos = new AtomicLong(TimeUnit.DAYS.toNanos(3));
    private final Object division = new Object();
    private final ElectionTimeouts timeouts =
            new ElectionTimeouts("0", new ConfiguredDivisionProperties(), division, nanos::get);
    private long term = 3;

    @Test
    void usesConfiguredTimeoutsWhileLeaderIsResponsive() {
        pass(Duration.ofMinutes(5));

        assertTimeouts(500, 1000);
    }

    @Test
    void timeoutBecomesTwiceASilenceThatEnded() {
        silence(Duration.ofMillis(900));
        pass(LOOK);

        assertTimeouts(1800, 3600);
    }

    @Test
    void ongoingSilenceDoesNotChangeTimeouts() {
        silence(Duration.ofSeconds(30));

        assertTimeouts(500, 1000);
    }

    @Test
    void timeoutsAreCappedAtAFewSeconds() {
        silence(Duration.ofMinutes(1));
        pass(LOOK);

        assertTimeouts(4000, 8000);
    }

    @Test
    void ignoresSilenceEndedByNewLeader() {
        silence(Duration.ofMillis(900));
        term++;
        pass(LOOK);

        assertTimeouts(500, 1000);
    }

    @Test
    void repeatedElectionsBackOffExponentially() {
        pass(LOOK);
        for (int election = 1; election <= 4; election++) {
            elect();
        }
        assertTimeouts(500, 1000);

        elect();
        assertTimeouts(1000, 2000);
        elect();
        assertTimeouts(2000, 4000);
        for (int election = 1; election <= 100; election++) {
            elect();
        }
        assertTimeouts(4000, 8000);
    }

    @Test
    void returnsToConfiguredTimeoutsAfterCalmPeriod() {
        pass(LOOK);
        for (int election = 1; election <= 20; election++) {
            elect();
        }
        silence(Duration.ofMillis(900));

        pass(Duration.ofMinutes(3));

        assertTimeouts(500, 1000);
    }

    @Test
    void repeatedProcessPausesIncreaseTimeouts() {
        pass(LOOK);
        timeouts.reportAlive(Duration.ofSeconds(9));
        pass(LOOK);
        assertTimeouts(500, 1000);

        timeouts.reportAlive(Duration.ofMillis(1500));
        pass(LOOK);
        assertTimeouts(3000, 6000);
    }

    @Test
    void pausedLeaderGivesFollowersExtraTime() {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(4));
        synchronized (division) {
            assertThat(timeouts.maxRpcTimeoutMs()).isEqualTo(5000);

            nanos.addAndGet(TimeUnit.DAYS.toNanos(300));
            assertThat(timeouts.maxRpcTimeoutMs()).isPositive();
        }
        timeouts.reportAlive(Duration.ofDays(300));
        assertTimeouts(500, 1000);
    }

    @Test
    void followersGetFullTimeoutAfterLeaderResumes() {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
        timeouts.reportAlive(Duration.ofSeconds(2));

        synchronized (division) {
            nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(900));
            assertTimeouts(500, 3000);

            nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(100));
            assertTimeouts(500, 1000);
        }
    }

    /** Ratis does not hold its lock when it asks how long to sleep. */
    @Test
    void processPauseDoesNotLengthenSleepTime() {
        nanos.addAndGet(TimeUnit.MINUTES.toNanos(10));

        assertThat(timeouts.maxRpcTimeoutMs()).isEqualTo(1000);
    }

    /**
     * Ratis picks a random time between the minimum and the maximum, and its thread that detects a silent leader exits
     * if that range is empty.
     */
    @Test
    void maximumIsNeverBelowPreviouslyReadMinimum() {
        silence(Duration.ofMinutes(1));
        pass(LOOK);
        assertTimeouts(4000, 8000);

        for (int i = 0; i < 1000; i++) {
            var shortest = timeouts.minRpcTimeoutMs();
            pass(LOOK);
            assertThat(timeouts.maxRpcTimeoutMs()).isGreaterThanOrEqualTo(shortest);
        }
        assertTimeouts(500, 1000);
    }

    private void assertTimeouts(int minMillis, int maxMillis) {
        timeouts.reportAlive(Duration.ZERO);
        assertThat(timeouts.minRpcTimeoutMs()).isEqualTo(minMillis);
        assertThat(timeouts.maxRpcTimeoutMs()).isEqualTo(maxMillis);
    }

    private void elect() {
        term++;
        pass(LOOK);
    }

    /** Lets time pass while the leader is continuously responsive. */
    private void pass(Duration time) {
        for (var left = time; left.compareTo(Duration.ZERO) > 0; left = left.minus(LOOK)) {
            update(Duration.ofMillis(left.toMillis() % 250));
        }
    }

    private void silence(Duration time) {
        for (var silent = LOOK; silent.compareTo(time) < 0; silent = silent.plus(LOOK)) {
            update(silent);
        }
        update(time);
    }

    private void update(Duration silent) {
        nanos.addAndGet(LOOK.toNanos());
        timeouts.update(new LeaderContact(term, "follower of n1", silent));
    }

    private static final class ConfiguredDivisionProperties implements DivisionProperties {
        @Override
        public TimeDuration minRpcTimeout() {
            return TimeDuration.valueOf(500, TimeUnit.MILLISECONDS);
        }

        @Override
        public TimeDuration maxRpcTimeout() {
            return TimeDuration.ONE_SECOND;
        }

        @Override
        public TimeDuration rpcSleepTime() {
            return TimeDuration.ONE_MILLISECOND;
        }

        @Override
        public TimeDuration rpcSlownessTimeout() {
            return TimeDuration.ONE_MINUTE;
        }
    }
}
