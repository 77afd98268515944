/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.membership.ClusterCommandHandler;
import io.quorummq.control.placement.planner.ClusterState;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps the placement of replicas consistent with the nodes that join and leave the cluster. */
public record NodeChanges(ReplicatedLayout layout, PlacementCoordinator coordinator, Scheduler scheduler)
        implements ClusterCommandHandler.DataShards {
    private static final Duration REMOVAL_MAX = Duration.ofSeconds(60);
    private static final Duration POLL_PERIOD = Duration.ofMillis(200);

    @Override
    public CompletableFuture<?> prepareToAdd(String node, @Nullable String zoneName, LeaderFiles files)
            throws PeerRejectedException {
        var zone = PlacementCommandHandler.checkedZone(zoneName);
        return layout.update(
                files, now -> now.withPolicy(policy -> policy.without(node).withZone(node, zone)));
    }

    @Override
    public CompletableFuture<Void> remove(String node, LeaderFiles files, Supplier<CompletableFuture<Void>> removal) {
        Supplier<CompletableFuture<Layout>> removeAndForget = () -> removal.get()
                .thenCompose(removed -> layout.update(files, now -> now.withPolicy(policy -> policy.without(node))));
        if (layout.current().replicaCountOn(node) == 0) {
            return removeAndForget.get().thenAccept(forgotten -> {});
        }
        return coordinator.assess().thenCompose(assessed -> {
            // The replicas of a node that does not respond are rebuilt afterwards, and nothing depends on them.
            var isNeeded = assessed.survey().reports().containsKey(node)
                    && !assessed.shardsOn(node).isEmpty();
            var obstacle = isNeeded ? obstacle(node, assessed) : Optional.<String>empty();
            if (obstacle.isPresent()) {
                return CompletableFuture.failedFuture(new PeerRejectedException(obstacle.get()));
            }
            return removeAndForget
                    .get()
                    .thenCompose(forgotten -> isNeeded ? awaitLeft(node) : CompletableFuture.completedFuture(null));
        });
    }

    private static Optional<String> obstacle(String node, Assessment assessed) {
        var nodes = assessed.survey().nodes().size();
        if (assessed.survey().layout().policy().copiesOn(nodes) < nodes) {
            return Optional.of(
                    "node " + node + " still has replicas: move them first with 'quorummq cluster drain " + node + "'");
        }
        if (assessed.state().isPaused()) {
            return Optional.of("node " + node + " cannot leave its shards during maintenance: end that first with"
                    + " 'quorummq cluster maintenance off'");
        }
        return assessed.shardsOn(node).stream()
                .filter(shard -> !canSpare(shard, node))
                .findFirst()
                .map(shard -> "shard " + shard.number() + " cannot do without node " + node
                        + " at the moment: try again when 'quorummq cluster plan' shows no moves and no obstacles");
    }

    private static boolean canSpare(ClusterState.DataShard shard, String node) {
        var others = shard.replicas().stream()
                .filter(replica -> !replica.node().equals(node))
                .toList();
        var upToDate = others.stream().filter(ClusterState.Replica::isUpToDate).count();
        return shard.move().isEmpty() && !shard.isSplitting() && upToDate > others.size() / 2;
    }

    private CompletableFuture<Void> awaitLeft(String node) {
        return scheduler
                .poll(() -> layout.current().replicaCountOn(node) == 0, POLL_PERIOD, REMOVAL_MAX)
                .thenCompose(hasLeft -> hasLeft
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(new PeerRejectedException("node " + node
                                + " was removed from the cluster, but has not left all shards within "
                                + REMOVAL_MAX.toSeconds()
                                + " s: keep its data until 'quorummq cluster status' no longer lists it")));
    }
}
