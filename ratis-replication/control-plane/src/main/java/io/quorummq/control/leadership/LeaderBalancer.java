/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.leadership;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.ReplicaLag;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spreads the leaders of the shards over the nodes while this node is the leader of shard 0. A transfer is a failover for
 * the shard's clients, so a shard with tenants moves only to a node that has been responsive for some time.
 */
public final class LeaderBalancer implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderBalancer.class);

    private static final Duration SILENCE_MAX = Duration.ofSeconds(2);
    private static final Duration PAUSE_MAX = Duration.ofMinutes(1);
    private static final double CLOCK_SKEW_SECONDS_MAX = 5;

    private final String self;
    private final Shards shards;
    private final ReplicatedLayout layout;
    private final Supplier<CompletableFuture<ClusterStatus>> status;
    private final Duration stableTime;
    private final LongSupplier nanoTicker;
    private final Map<String, Long> responsiveSince = new HashMap<>();
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
    private volatile long pausedUntil;

    /**
     * Creates the balancer.
     *
     * @param stableTime how long a node must have been responsive; zero turns balancing off
     */
    public LeaderBalancer(
            String self,
            Shards shards,
            ReplicatedLayout layout,
            Supplier<CompletableFuture<ClusterStatus>> status,
            Duration stableTime,
            LongSupplier nanoTicker) {
        this.self = self;
        this.shards = shards;
        this.layout = layout;
        this.status = status;
        this.stableTime = stableTime;
        this.nanoTicker = nanoTicker;
        pausedUntil = nanoTicker.getAsLong();
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("balance leaders", this::check));
    }

    /** Starts a transfer if one is useful. */
    private void check() {
        if (stableTime.isZero()
                || shards.all().size() == 1
                || shards.metadata().serving().isEmpty()) {
            responsiveSince.clear();
            return;
        }
        var now = nanoTicker.getAsLong();
        trackResponsiveNodes(now);
        var led = ledShards();
        if (!running.isDone() || isPaused() || led.size() < layout.current().shardCount()) {
            return;
        }
        var transfers = LeaderBalancePolicy.transfers(led, shard -> targetsFor(shard, now));
        if (!transfers.isEmpty()) {
            running = status.get()
                    .thenCompose(cluster -> transfers.stream()
                            .filter(transfer -> !isPaused() && isPossible(transfer, cluster))
                            .findFirst()
                            .map(transfer ->
                                    perform(transfer, led.get(transfer.shard()).tenants() > 0))
                            .orElseGet(() -> CompletableFuture.completedFuture(null)))
                    .exceptionally(failure -> {
                        LOG.warn(
                                "Failed to balance the leaders of the shards; will retry: {}",
                                FutureFailure.cause(failure).getMessage());
                        pause();
                        return null;
                    });
        }
    }

    private void trackResponsiveNodes(long now) {
        var responsive = Stream.concat(
                        Stream.of(self),
                        shards.metadata().lags().stream()
                                .filter(lag -> lag.silenceMillis() < SILENCE_MAX.toMillis())
                                .map(ReplicaLag::label))
                .collect(Collectors.toSet());
        responsiveSince.keySet().retainAll(responsive);
        responsive.forEach(node -> responsiveSince.putIfAbsent(node, now));
    }

    /** Returns the shards whose leader this node knows. */
    private List<LeaderBalancePolicy.LedShard> ledShards() {
        var current = layout.current();
        return shards.all().stream()
                .flatMap(shard -> (shard.serving().isPresent()
                                ? Optional.of(self)
                                : shard.otherLeader().map(Member::label))
                                .map(leader -> new LeaderBalancePolicy.LedShard(
                                        shard.number(),
                                        leader,
                                        current.tenantsOn(shard.number()).size()))
                                .stream())
                .toList();
    }

    private List<String> targetsFor(LeaderBalancePolicy.LedShard shard, long now) {
        var current = layout.current();
        var listed = current.dataShard(shard.shard());
        return responsiveSince.entrySet().stream()
                .filter(node -> listed.holders().contains(node.getKey()))
                .filter(node -> !current.policy().draining().contains(node.getKey()))
                .filter(node -> shard.tenants() == 0 || now - node.getValue() >= stableTime.toNanos())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private static boolean isPossible(LeaderBalancePolicy.Transfer transfer, ClusterStatus cluster) {
        var shard = cluster.shards().get(transfer.shard());
        var leader = shard.leader();
        return leader != null && isHealthy(shard, leader) && isHealthy(shard, transfer.node());
    }

    private static boolean isHealthy(ClusterStatus.ShardStatus shard, String node) {
        return shard.replica(node)
                .filter(replica -> replica.isUpToDate() && replica.state().equals(ClusterStatus.ReplicaStatus.OK))
                .filter(replica ->
                        Math.abs(Objects.requireNonNullElse(replica.clockAheadSeconds(), 0.0)) < CLOCK_SKEW_SECONDS_MAX)
                .isPresent();
    }

    private CompletableFuture<Void> perform(LeaderBalancePolicy.Transfer transfer, boolean hasTenants) {
        LOG.info(
                "Transferring the leadership of shard {} to {} to balance the leaders",
                transfer.shard(),
                transfer.node());
        return shards.transferLeadership(transfer.shard(), transfer.node()).thenAccept(response -> {
            response.requireServing();
            if (hasTenants) {
                pause();
            }
        });
    }

    /** Keeps the balancer from undoing an operator's transfer at once. */
    public void suspend() {
        pausedUntil = nanoTicker.getAsLong() + stableTime.toNanos();
    }

    private boolean isPaused() {
        var now = layout.current();
        // A move can change the leaders again, and a transfer would interrupt it.
        return nanoTicker.getAsLong() - pausedUntil < 0
                || !now.moves().isEmpty()
                || now.policy().isPausedAt(shards.metadata().clock().millis());
    }

    private void pause() {
        pausedUntil = nanoTicker.getAsLong() + Math.min(stableTime.toNanos(), PAUSE_MAX.toNanos());
    }
}
