/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

import io.quorummq.core.artemis.gateway.Route;
import io.quorummq.replication.consensus.GroupView;
import io.quorummq.replication.identity.Member;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the route of a node's gateway. The gateway closes its relayed connections whenever the route changes, so a
 * relay route lasts exactly as long as the leader's term. A closed gateway stays closed until it can serve clients,
 * because they find another node sooner if they are refused than if they are held and then dropped. Not thread-safe.
 */
final class RoutePolicy {
    private static final Duration RECHECK_PAUSE = Duration.ofSeconds(5);
    private static final Duration BLOCKED_CHECK_PAUSE = Duration.ofSeconds(1);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    /** How long the checks of a new leader may fail before the clients that wait for it are dropped. */
    private static final Duration FAILING_MAX = Duration.ofSeconds(2);

    /** The same for a leader whose relay port has worked, because closing the gateway interrupts working clients. */
    private static final Duration FAILING_WHILE_RELAYING_MAX = Duration.ofSeconds(10);

    private final RelayChecks checks;
    private final LongSupplier nanoTicker;
    private Route route = Route.CLOSED;
    private Optional<String> problem = Optional.empty();
    private @Nullable RemoteLeader remote;
    private long ledTerm = -1;

    RoutePolicy(RelayChecks checks, LongSupplier nanoTicker) {
        this.checks = checks;
        this.nanoTicker = nanoTicker;
    }

    /**
     * Returns the route for the current state. Must be called several times a second, and when a check has completed.
     *
     * @param group empty unless this node is in contact with a majority of the shard
     */
    Route update(Optional<GroupView> group) {
        if (group.isEmpty() || hasLostItsMajority(group.get())) {
            stopFollowing(Route.CLOSED);
        } else if (group.get().leads()) {
            ledTerm = route.equals(Route.LOCAL) ? ledTerm : group.get().term();
            // The gateway holds local connections while the engine is loading.
            stopFollowing(Route.LOCAL);
        } else {
            follow(group.get());
        }
        return route;
    }

    /**
     * A leader that steps down without hearing of a later term has already been cut off for an election timeout. Holding
     * the clients that it has just disconnected would keep them from the new leader.
     */
    private boolean hasLostItsMajority(GroupView view) {
        return !view.hasLeader() && view.term() == ledTerm;
    }

    private void stopFollowing(Route next) {
        remote = null;
        problem = Optional.empty();
        route = next;
    }

    private void follow(GroupView view) {
        // A follower also forgets its leader for a pre-vote, which leaves the term unchanged if it fails.
        if (remote == null || !remote.isCurrentIn(view)) {
            remote = view.otherLeader()
                    .map(leader -> new RemoteLeader(leader, view.term()))
                    .orElse(null);
            route = route.equals(Route.CLOSED) ? Route.CLOSED : Route.HOLD;
        }
        if (remote != null && view.hasLeader()) {
            remote.checkIfDue(nanoTicker.getAsLong());
            remote.closeIfBlocked(nanoTicker.getAsLong());
        }
    }

    /** Returns why the gateway is closed although this node is in contact with its cluster. */
    Optional<String> problem() {
        return problem;
    }

    /** Another node's leadership in one term, and the checks of its relay port. */
    private final class RemoteLeader {
        private final Member leader;
        private final long term;
        private @Nullable CompletableFuture<RelayCheck> pending;
        private OptionalLong failingSince = OptionalLong.empty();
        private long checkAt = nanoTicker.getAsLong();
        private @Nullable CompletableFuture<Optional<String>> pendingBlocked;
        private long checkBlockedAt = checkAt + BLOCKED_CHECK_PAUSE.toNanos();

        RemoteLeader(Member leader, long term) {
            this.leader = leader;
            this.term = term;
        }

        boolean isCurrentIn(GroupView view) {
            return view.term() == term && view.otherLeader().map(leader::equals).orElse(true);
        }

        void checkIfDue(long now) {
            if (pending == null && now - checkAt >= 0) {
                pending = checks.check(leader);
            }
            if (pending != null && pending.isDone()) {
                var result = pending.join();
                pending = null;
                checkAt = now + (result instanceof RelayCheck.Reachable ? RECHECK_PAUSE : RETRY_PAUSE).toNanos();
                apply(result, now);
            }
        }

        /** Does not wait for further checks, because dropped packets usually stall the relayed clients too. */
        void closeIfBlocked(long now) {
            if (pendingBlocked == null && now - checkBlockedAt >= 0 && route instanceof Route.Relay relay) {
                pendingBlocked = checks.checkBlocked(leader, relay);
            }
            if (pendingBlocked != null && pendingBlocked.isDone()) {
                var blocked = pendingBlocked.join();
                pendingBlocked = null;
                checkBlockedAt = now + BLOCKED_CHECK_PAUSE.toNanos();
                if (blocked.isPresent()) {
                    close(blocked.get());
                    checkAt = now;
                }
            }
        }

        private void apply(RelayCheck result, long now) {
            var isRelaying = route instanceof Route.Relay;
            if (result instanceof RelayCheck.Reachable reachable) {
                failingSince = OptionalLong.empty();
                pendingBlocked = null;
                problem = Optional.empty();
                route = Route.relay(leader.host(), reachable.port());
            } else if (result instanceof RelayCheck.Unreachable unreachable) {
                fail(unreachable.reason(), isRelaying ? FAILING_WHILE_RELAYING_MAX : FAILING_MAX, now);
            } else if (result instanceof RelayCheck.NoResponse noResponse) {
                // Whether a leader that has stopped responding is replaced is for Raft to decide.
                if (!isRelaying) {
                    fail(noResponse.reason(), FAILING_MAX, now);
                }
            }
        }

        private void fail(String reason, Duration limit, long now) {
            var since = failingSince.orElse(now);
            failingSince = OptionalLong.of(since);
            if (now - since >= limit.toNanos()) {
                close(reason);
            }
        }

        private void close(String reason) {
            route = Route.CLOSED;
            problem = Optional.of(reason);
        }
    }
}
