/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

import io.quorummq.replication.consensus.GroupView;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node has caught up with the leader and is in contact with a majority. A load balancer closes all
 * sessions of a node that is not ready, so a ready node stays ready during an election and while it lags under load.
 * Lag is measured in time, because the number of entries in flight depends on the load. Not thread-safe.
 */
final class Readiness {
    /** A node becomes ready when it has applied everything that the leader had committed this long ago. */
    private static final Duration CAUGHT_UP_LAG_MAX = Duration.ofSeconds(2);

    /** A ready node stays ready until the latest state that it is known to have reached is this old. */
    private static final Duration TOLERATED_LAG_MAX = Duration.ofSeconds(30);

    /** The shortest time without a leader after which a node counts as cut off from the majority. */
    private static final Duration LEADERLESS_MIN = Duration.ofSeconds(5);

    /** After an outage, the first requests from the leader may be delayed ones with an outdated commit index. */
    private static final Duration SETTLING_TIME = Duration.ofSeconds(1);

    private final LongSupplier nanoTicker;
    private OptionalLong leaderlessSince = OptionalLong.empty();
    private OptionalLong cutOffUntil = OptionalLong.empty();
    private @Nullable Target target;
    private long upToDateAt;
    private boolean isInContact;
    private boolean isCaughtUp;

    /** A commit index of the leader, and the time at which this node learned of it. */
    private record Target(long index, long seenAt) {}

    Readiness(LongSupplier nanoTicker) {
        this.nanoTicker = nanoTicker;
    }

    /**
     * Takes the current state into account. Must be called several times a second.
     *
     * @param group empty while this node has no way of knowing the leader
     * @param isServing whether this node's engine serves clients
     * @param isReplicaBehind whether this node's replica is closed, joining or receiving a snapshot
     */
    void update(Optional<GroupView> group, boolean isServing, boolean isReplicaBehind) {
        var now = nanoTicker.getAsLong();
        isInContact = group.isPresent() && isInContact(group.get(), now);
        if (!isInContact || isReplicaBehind) {
            isCaughtUp = false;
            target = null;
        } else if (isServing) {
            reached(now, now);
        } else if (cutOffUntil.isEmpty() || now - cutOffUntil.getAsLong() >= SETTLING_TIME.toNanos()) {
            var view = group.orElseThrow();
            view.leaderCommitIndex().ifPresent(committed -> follow(view.appliedIndex(), committed, now));
        }
        isCaughtUp &= now - upToDateAt <= TOLERATED_LAG_MAX.toNanos();
    }

    /**
     * A leader exists only while a majority responds to it, so knowing one is proof of contact. The time without a
     * leader counts from the first observation, so that a pause of this process is not mistaken for an outage.
     */
    private boolean isInContact(GroupView view, long now) {
        if (view.hasLeader()) {
            leaderlessSince = OptionalLong.empty();
            return true;
        }
        var since = leaderlessSince.orElse(now);
        leaderlessSince = OptionalLong.of(since);
        var limit = silenceMax(view).toNanos();
        if (now - since >= limit && (isInContact || cutOffUntil.isPresent())) {
            cutOffUntil = OptionalLong.of(now);
        }
        return isInContact && now - since < limit;
    }

    /** Returns the time after which a node counts as cut off. It allows for an election that is repeated once. */
    static Duration silenceMax(GroupView view) {
        var twoElections = view.electionTimeout().multipliedBy(2);
        return twoElections.compareTo(LEADERLESS_MIN) > 0 ? twoElections : LEADERLESS_MIN;
    }

    private void follow(long applied, long committed, long now) {
        var pending = target;
        if (applied >= committed) {
            reached(now, now);
            return;
        }
        if (pending != null && applied >= pending.index()) {
            reached(pending.seenAt(), now);
        }
        if (target == null) {
            target = new Target(committed, now);
        }
    }

    private void reached(long stateAt, long now) {
        upToDateAt = stateAt;
        target = null;
        isCaughtUp |= now - stateAt <= CAUGHT_UP_LAG_MAX.toNanos();
    }

    /** Returns whether this node is a voting member that knows a leader, or knew one until a few seconds ago. */
    boolean isInContact() {
        return isInContact;
    }

    boolean isReady() {
        return isCaughtUp;
    }
}
