/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

import static io.quorummq.control.routing.Views.N2;
import static io.quorummq.control.routing.Views.N3;
import static io.quorummq.control.routing.Views.leaderless;
import static io.quorummq.control.routing.Views.leading;
import static io.quorummq.core.artemis.gateway.Route.CLOSED;
import static io.quorummq.core.artemis.gateway.Route.HOLD;
import static io.quorummq.core.artemis.gateway.Route.LOCAL;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.gateway.Route;
import io.quorummq.replication.consensus.GroupView;
import io.quorummq.replication.identity.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class RoutePolicyTest {
    private static final Duration STEP = ofMillis(100);
    private static final RelayCheck REACHABLE = new RelayCheck.Reachable(17_400);
    private static final RelayCheck BLOCKED = new RelayCheck.Unreachable("connection timed out");
    private static final RelayCheck SILENT = new RelayCheck.NoResponse("no response");
    private static final Route TO_N2 = Route.relay(N2.host(), 17_400);
    private static final Route TO_N3 = Route.relay(N3.host(), 17_400);

    private final List<CompletableFuture<RelayCheck>> started = new ArrayList<>();
    private long nanos = -ofSeconds(7).toNanos();
    private RelayCheck result = REACHABLE;
    private Optional<String> dropped = Optional.empty();
    private final RoutePolicy policy = new RoutePolicy(
            new RelayChecks() {
                @Override
                public CompletableFuture<RelayCheck> check(Member leader) {
                    started.add(new CompletableFuture<>());
                    return started.get(started.size() - 1);
                }

                @Override
                public CompletableFuture<Optional<String>> checkBlocked(Member leader, Route.Relay relay) {
                    return CompletableFuture.completedFuture(dropped);
                }
            },
            () -> nanos);

    @Test
    void startingFollowerStaysClosedUntilItCanRelay() {
        assertThat(policy.update(Optional.empty())).isEqualTo(CLOSED);

        assertThat(during(ofSeconds(60), following(N2, 1))).containsExactly(CLOSED, TO_N2);
        assertThat(policy.problem()).isEmpty();
        assertThat(started).as("checks per minute").hasSizeLessThan(15);
    }

    @Test
    void leaderServesLocallyAndHoldsWhileItsSuccessorIsElected() {
        assertThat(during(ofSeconds(1), leading(1))).containsExactly(LOCAL);
        assertThat(during(ofSeconds(1), leaderless(2))).containsExactly(HOLD);
        assertThat(during(ofSeconds(1), following(N2, 2))).containsExactly(HOLD, TO_N2);
    }

    @Test
    void leaderThatLosesItsMajorityClosesImmediately() {
        during(ofSeconds(1), leading(1));

        assertThat(during(ofSeconds(1), leaderless(1))).containsExactly(CLOSED);
        assertThat(during(ofSeconds(1), following(N2, 2))).containsExactly(CLOSED, TO_N2);
    }

    @Test
    void failedPreVoteKeepsRelayedConnections() {
        during(ofSeconds(1), following(N2, 1));

        assertThat(during(ofSeconds(4), leaderless(1))).containsExactly(TO_N2);
        assertThat(during(ofSeconds(10), following(N2, 1))).containsExactly(TO_N2);
    }

    @Test
    void newTermEndsTheRelayWhetherOrNotALeaderIsKnown() {
        during(ofSeconds(1), following(N2, 1));

        assertThat(during(ofSeconds(1), following(N3, 2))).containsExactly(HOLD, TO_N3);
        assertThat(during(ofSeconds(1), following(N3, 3))).as("re-elected").containsExactly(HOLD, TO_N3);
        assertThat(during(ofSeconds(1), leaderless(4))).containsExactly(HOLD);
    }

    @Test
    void lateCheckOfAFormerLeaderIsIgnored() {
        policy.update(Optional.of(leading(1)));
        policy.update(Optional.of(following(N2, 2)));
        policy.update(Optional.of(following(N3, 3)));

        started.get(0).complete(REACHABLE);

        assertThat(policy.update(Optional.of(following(N3, 3)))).isEqualTo(HOLD);
    }

    @Test
    void unresponsiveLeaderIsLeftToRaft() {
        during(ofSeconds(1), following(N2, 1));
        result = SILENT;

        assertThat(during(ofSeconds(60), following(N2, 1))).containsExactly(TO_N2);
    }

    @Test
    void nodeOutOfContactIsClosed() {
        during(ofSeconds(1), following(N2, 1));

        assertThat(policy.update(Optional.empty())).isEqualTo(CLOSED);
        assertThat(during(ofSeconds(1), following(N2, 1))).containsExactly(CLOSED, TO_N2);
    }

    @Test
    void blockedRelayPortClosesTheGatewayUntilItIsReachable() {
        during(STEP, leading(1));
        result = BLOCKED;

        assertThat(during(ofSeconds(3), following(N2, 2))).containsExactly(HOLD, CLOSED);
        assertThat(policy.problem()).contains("connection timed out");

        result = REACHABLE;
        assertThat(during(ofSeconds(2), following(N2, 2))).containsExactly(CLOSED, TO_N2);
    }

    @Test
    void leaderThatNeverRespondsClosesTheGateway() {
        during(STEP, leading(1));
        result = SILENT;

        assertThat(during(ofSeconds(3), following(N2, 2))).containsExactly(HOLD, CLOSED);
    }

    @Test
    void workingRelayEndsOnlyIfChecksKeepFailing() {
        during(ofSeconds(1), following(N2, 1));
        for (var round = 0; round < 3; round++) {
            result = BLOCKED;
            assertThat(during(ofSeconds(8), following(N2, 1))).containsExactly(TO_N2);
            result = REACHABLE;
            assertThat(during(ofSeconds(2), following(N2, 1))).containsExactly(TO_N2);
        }

        result = BLOCKED;
        assertThat(during(ofSeconds(20), following(N2, 1))).containsExactly(TO_N2, CLOSED);

        assertThat(during(STEP, leading(2))).containsExactly(LOCAL);
        assertThat(policy.problem()).isEmpty();
    }

    @Test
    void droppedPacketsEndAWorkingRelayAtOnce() {
        during(ofSeconds(2), following(N2, 1));
        result = BLOCKED;
        dropped = Optional.of("connections time out");

        assertThat(during(ofMillis(1100), following(N2, 1))).endsWith(CLOSED);
        assertThat(during(ofSeconds(20), following(N2, 1))).containsExactly(CLOSED);
        assertThat(policy.problem()).isPresent();

        result = REACHABLE;
        dropped = Optional.empty();
        assertThat(during(ofSeconds(2), following(N2, 1))).endsWith(TO_N2);
    }

    private static GroupView following(Member leader, long term) {
        return Views.following(leader, term, 0, 0);
    }

    /** Returns the successive routes while the given time passes. Each check takes one step. */
    private List<Route> during(Duration time, GroupView view) {
        var routes = new ArrayList<Route>();
        for (var step = 0; step < time.dividedBy(STEP); step++) {
            nanos += STEP.toNanos();
            var route = policy.update(Optional.of(view));
            started.forEach(check -> check.complete(result));
            if (routes.isEmpty() || !routes.get(routes.size() - 1).equals(route)) {
                routes.add(route);
            }
        }
        return routes;
    }
}
