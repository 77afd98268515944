/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class FollowerLagTest {
    private static final long MILLI = 1_000_000;

    private long now;
    private int wakes;
    private FollowerLag lag = new FollowerLag(Duration.ofMillis(50), 2, () -> now);
    private FollowerLag.FollowerPacing near = lag.join(() -> {});
    private FollowerLag.FollowerPacing far = lag.join(() -> wakes++);

    @Test
    void slowerFollowerIsDelayedByAtMostTheLag() {
        trial(near, far, 1, 3);
        assertThat(near.holdNanos()).isZero();

        far.sent();
        now += 49 * MILLI;
        assertThat(far.holdNanos()).isEqualTo(MILLI);
        now += MILLI;
        assertThat(far.holdNanos()).isZero();
    }

    @Test
    void followersSwapRolesWhenPromptOneSlowsDown() {
        trial(near, far, 1, 3);
        near.sent();
        now += 10 * MILLI;
        assertThat(far.holdNanos()).isZero();

        near.acknowledged(3);
        trial(far, near, 1, 3);

        assertThat(far.holdNanos()).isZero();
        assertThat(near.holdNanos()).isPositive();
    }

    @Test
    void laggingFollowerIsWokenWhenPromptOneLeaves() {
        trial(near, far, 1, 3);

        near.leave();
        trial(far, far, 1, 3);

        assertThat(wakes).isEqualTo(1);
        assertThat(far.holdNanos()).isZero();
    }

    @Test
    void noFollowerLagsDuringLeadershipTransfer() {
        var handOver = new CompletableFuture<Void>();
        lag.suspendUntil(handOver);
        trial(near, far, 1, 3);
        assertThat(far.holdNanos()).isZero();

        handOver.cancel(false);
        trial(near, far, 1, 3);
        assertThat(far.holdNanos()).isPositive();
    }

    @Test
    void noFollowerLagsWhileMemberIsMissing() {
        trial(near, far, 1, 4);

        assertThat(far.holdNanos()).isZero();
    }

    @Test
    void alreadySlowFollowerIsNotDelayed() {
        trial(near, far, 60, 3);
        far.sent();

        assertThat(far.holdNanos()).isZero();
    }

    @Test
    void zeroLagDisablesBatching() {
        lag = new FollowerLag(Duration.ZERO, 2, () -> now);
        near = lag.join(() -> {});
        far = lag.join(() -> {});

        trial(near, far, 1, 3);

        assertThat(far.holdNanos()).isZero();
    }

    private void trial(
            FollowerLag.FollowerPacing first, FollowerLag.FollowerPacing second, int millisBetween, int voters) {
        for (var i = 0; i < FollowerLag.TRIAL_ANSWERS; i++) {
            first.sent();
            second.sent();
            now += MILLI;
            first.acknowledged(voters);
            now += millisBetween * MILLI;
            second.acknowledged(voters);
        }
    }
}
