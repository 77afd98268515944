/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import io.quorummq.control.layout.PlacementPolicy;
import io.quorummq.control.shard.Shard;
import io.quorummq.replication.leadership.ReplicaLag;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;

/** Transfers the leadership of a shard away from a node that is leaving it or is being drained. */
final class LeadershipHandover {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(2);

    private LeadershipHandover() {}

    /** Must be called on the leader. Prefers a successor that is not draining, and then the one that lags least. */
    static CompletableFuture<Void> start(Shard shard, PlacementPolicy policy) {
        var successor = shard.lags().stream()
                .filter(lag -> lag.silenceMillis() < SILENCE_MAX.toMillis())
                .filter(lag -> shard.number() > 0 || !policy.draining().contains(lag.label()))
                .min(Comparator.comparing((ReplicaLag lag) -> policy.draining().contains(lag.label()))
                        .thenComparingLong(ReplicaLag::entries));
        return successor
                .map(lag -> shard.transferLeadership(lag.label()).thenAccept(response -> {}))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new PeerRejectedException("no other node can become the leader of shard " + shard.name())));
    }
}
