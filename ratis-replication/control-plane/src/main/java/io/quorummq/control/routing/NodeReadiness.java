/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Derives the readiness of a node from that of its replicas. A node becomes ready when all of them are, so that a rolling
 * upgrade does not stop the next node too early. It then stays ready while any of them is, because a load balancer would
 * otherwise disconnect the clients of healthy shards. Not thread-safe.
 */
final class NodeReadiness {
    /** How long a node waits for a shard without a leader before it becomes ready for the other shards. */
    private static final Duration LEADERLESS_WAIT_MAX = Duration.ofMinutes(1);

    private final LongSupplier nanoTicker;
    private OptionalLong waitingSince = OptionalLong.empty();
    private boolean isReady;

    /** The state of this node's replica of one shard. */
    enum ReplicaState {
        READY,
        /** The replica is opening, joining, or behind its leader. */
        CATCHING_UP,
        /** The replica is a voting member but knows no leader. */
        LEADERLESS
    }

    NodeReadiness(LongSupplier nanoTicker) {
        this.nanoTicker = nanoTicker;
    }

    /** Takes the current states into account and returns whether the node is ready. */
    boolean update(List<ReplicaState> replicas) {
        var isAnyReady = replicas.contains(ReplicaState.READY);
        if (isReady || !isAnyReady || replicas.contains(ReplicaState.CATCHING_UP)) {
            isReady &= isAnyReady;
            waitingSince = OptionalLong.empty();
        } else {
            var now = nanoTicker.getAsLong();
            var since = waitingSince.orElse(now);
            waitingSince = OptionalLong.of(since);
            isReady = !replicas.contains(ReplicaState.LEADERLESS) || now - since >= LEADERLESS_WAIT_MAX.toNanos();
        }
        return isReady;
    }
}
