/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.metadata;

import io.quorummq.control.protocol.AdminRequests.StatusRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.ErrorTexts;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.thread.Futures;
import io.quorummq.replication.consensus.HaltHandler;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/**
 * Keeps this node out of a cluster that is running below {@link FeatureLevel#OLDEST}. Older nodes may start later than this one, so
 * it asks the others until its own replica has reached that level.
 *
 * @param storedLevel supplies the level in this node's replica, which is closed at the start
 */
public record OldNodeCheck(Map<String, NodeAddress> others, PeerClient peers, IntSupplier storedLevel, HaltHandler halt)
        implements NodeService {
    /** That of a start that has failed. */
    private static final int EXIT_CODE = 1;

    private static final Call<Status> STATUS = Call.of(
            CommandType.reading("status", Target.REPLICA, StatusRequest.class, Status.class, Duration.ofSeconds(3)),
            new StatusRequest(true));

    /** The part of a node's own status that every release sends, except that 0.1.0 has no levels. */
    record Status(Optional<Integer> level, List<ShardStatus> shards) {
        boolean isCurrent() {
            return level.orElse(0) >= FeatureLevel.OLDEST;
        }

        Optional<String> obstacle() {
            var replica = shards.get(0).replicas().get(0);
            int supported = replica.level().orElse(0);
            if (supported < FeatureLevel.OLDEST) {
                return Optional.of("runs a release before 0.5.0");
            }
            // Any other node reports a low level while it starts or catches up.
            var serves = replica.role().equals(ReplicaStatus.LEADER) && !ErrorTexts.isOpening(replica.state());
            return level.filter(low -> serves && supported == FeatureLevel.OLDEST)
                    .map(low -> "leads the cluster at feature level " + low);
        }
    }

    record ShardStatus(List<Replica> replicas) {}

    record Replica(String role, String state, Optional<Integer> level) {}

    @Override
    public void start() {
        requireNoOldNodes();
    }

    /** Throws {@link ConfigurationException} if older nodes are running. A leader must call this before it raises their data. */
    public void requireNoOldNodes() {
        refusal().ifPresent(reason -> {
            throw new ConfigurationException(reason);
        });
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask(
                "check for older nodes", () -> refusal().ifPresent(reason -> halt.halt(EXIT_CODE, reason, null))));
    }

    private Optional<String> refusal() {
        return storedLevel.getAsInt() >= FeatureLevel.OLDEST
                ? Optional.empty()
                : firstObstacle()
                        .join()
                        .map(obstacle -> "this node cannot join its cluster, because " + obstacle
                                + ". Upgrade all nodes to 0.5.0 first, and wait until 'quorummq cluster status --json' shows level "
                                + FeatureLevel.OLDEST
                                + ". Or make a backup, stop all nodes, and start them all with this version");
    }

    /** One node that has seen the level settles the question, because an older node never leads from then on. */
    private CompletableFuture<Optional<String>> firstObstacle() {
        var settled = new CompletableFuture<Optional<String>>();
        var obstacles = others.entrySet().stream()
                .map(node -> STATUS.sendTo(peers, node.getValue())
                        .thenApply(status -> {
                            if (status.isCurrent()) {
                                settled.complete(Optional.empty());
                            }
                            return status.obstacle().map(obstacle -> "node " + node.getKey() + " " + obstacle);
                        })
                        .exceptionally(notRunning -> Optional.empty()))
                .toList();
        var _ = Futures.allOf(obstacles)
                .thenAccept(all ->
                        settled.complete(all.stream().flatMap(Optional::stream).findFirst()));
        return settled;
    }
}
