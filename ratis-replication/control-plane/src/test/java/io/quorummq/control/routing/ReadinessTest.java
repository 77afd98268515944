/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

import static io.quorummq.control.routing.Views.N2;
import static io.quorummq.control.routing.Views.N3;
import static io.quorummq.control.routing.Views.following;
import static io.quorummq.control.routing.Views.leaderless;
import static io.quorummq.control.routing.Views.leading;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.consensus.GroupView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class ReadinessTest {
    private static final Duration STEP = ofMillis(100);

    private long nanos = -ofSeconds(7).toNanos();
    private final Readiness readiness = new Readiness(() -> nanos);

    @Test
    void startingNodeIsNeitherReadyNorInContactUntilItKnowsALeader() {
        assertThat(during(ofSeconds(10), () -> leaderless(1))).containsExactly(false);
        assertThat(readiness.isInContact()).isFalse();

        see(following(N2, 1, 7, 7));

        assertThat(readiness.isReady()).isTrue();
    }

    @Test
    void followerIsNotReadyWhileItWorksOffABacklog() {
        assertThat(during(ofSeconds(60), () -> laggingBy(ofSeconds(3)))).containsExactly(false);
        assertThat(readiness.isInContact()).isTrue();

        assertThat(during(ofSeconds(5), () -> laggingBy(ofMillis(300)))).containsExactly(false, true);
    }

    @Test
    void readyFollowerToleratesLagUnderLoadButNotFallingFarBehind() {
        during(ofSeconds(1), () -> laggingBy(ofMillis(200)));

        assertThat(during(ofSeconds(120), () -> laggingBy(ofSeconds(10)))).containsExactly(true);
        assertThat(during(ofSeconds(120), () -> laggingBy(ofSeconds(40)))).containsExactly(true, false);
    }

    @Test
    void nodeStaysReadyDuringAnElectionWhoeverWins() {
        see(following(N2, 1, 7, 7));

        assertThat(during(ofSeconds(4), () -> leaderless(2))).containsExactly(true);
        assertThat(during(ofSeconds(1), () -> following(N3, 2, 7, 8))).containsExactly(true);
        assertThat(during(ofSeconds(4), () -> leaderless(3))).containsExactly(true);
        assertThat(during(ofSeconds(10), () -> leading(3))).containsExactly(true);
    }

    @Test
    void cutOffNodeIsReadyAgainOnlyAfterCatchingUp() {
        see(following(N2, 1, 7, 7));

        assertThat(during(ofSeconds(6), () -> leaderless(1))).containsExactly(true, false);
        assertThat(readiness.isInContact()).isFalse();

        // At first, the node still has the commit index from before the outage.
        assertThat(during(ofMillis(500), () -> following(N2, 1, 7, 7))).containsExactly(false);
        assertThat(during(ofSeconds(5), () -> following(N2, 1, 7, 900))).containsExactly(false);
        assertThat(during(STEP, () -> following(N2, 1, 900, 900))).containsExactly(true);
    }

    @Test
    void longElectionTimeoutExtendsTheTimeWithoutALeader() {
        see(following(N2, 1, 7, 7));

        assertThat(during(ofSeconds(15), () -> leaderless(2, ofSeconds(8)))).containsExactly(true);
        assertThat(during(ofSeconds(2), () -> leaderless(2, ofSeconds(8)))).containsExactly(true, false);
    }

    @Test
    void pauseOfTheProcessDoesNotCountAsTimeWithoutALeader() {
        see(following(N2, 1, 7, 7));

        nanos += ofSeconds(20).toNanos();
        see(leaderless(1));

        assertThat(readiness.isReady()).isTrue();
    }

    @Test
    void leaderIsReadyOnceItServesAndNotIfItsEngineKeepsFailing() {
        assertThat(during(ofSeconds(3), () -> leading(1))).containsExactly(false);

        readiness.update(Optional.of(leading(1)), true, false);

        assertThat(during(ofSeconds(31), () -> leading(2))).containsExactly(true, false);
    }

    @Test
    void snapshotTransferAndClosedMemberEndReadinessImmediately() {
        var upToDate = following(N2, 1, 7, 7);
        see(upToDate);
        readiness.update(Optional.of(upToDate), false, true);
        assertThat(readiness.isReady()).isFalse();
        assertThat(readiness.isInContact()).isTrue();

        see(upToDate);
        readiness.update(Optional.empty(), false, false);
        assertThat(readiness.isReady()).isFalse();
        assertThat(readiness.isInContact()).isFalse();
    }

    /** The leader commits one entry per millisecond. */
    private GroupView laggingBy(Duration lag) {
        var committed = 1_000_000 + Duration.ofNanos(nanos).toMillis();
        return following(N2, 1, committed - lag.toMillis(), committed);
    }

    private void see(GroupView view) {
        readiness.update(Optional.of(view), false, false);
    }

    /** Returns the successive values of readiness while the given time passes. */
    private List<Boolean> during(Duration time, Supplier<GroupView> view) {
        var values = new ArrayList<Boolean>();
        for (var step = 0; step < time.dividedBy(STEP); step++) {
            nanos += STEP.toNanos();
            see(view.get());
            if (values.isEmpty() || values.get(values.size() - 1) != readiness.isReady()) {
                values.add(readiness.isReady());
            }
        }
        return values;
    }
}
