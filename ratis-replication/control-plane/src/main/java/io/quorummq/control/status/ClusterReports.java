/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.status;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.StatusRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ShardListing;
import io.quorummq.control.protocol.SplitStatus;
import io.quorummq.control.protocol.StandbyLag;
import io.quorummq.control.protocol.VerifyReport;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.Futures;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Combines the status and the verification reports of all shards into those of the cluster. */
public final class ClusterReports implements NodeService {
    private static final Duration LEADER_STATUS_MAX = Duration.ofSeconds(4);
    private static final Call<ClusterStatus> STATUS = AdminCommands.status(false);

    private final String self;
    private final Shards shards;
    private final ReplicatedLayout layout;
    private final Function<Shard, ClusterStatusCollector> collectors;
    private final ReplicaVerifier verifier;
    private final Supplier<Optional<SplitStatus>> lastSplit;
    private final Supplier<Optional<StandbyLag>> standby;
    private final PeerClient peers;

    /**
     * Creates the reports.
     *
     * @param collectors returns the component that collects the status of a shard
     */
    public ClusterReports(
            String self,
            Shards shards,
            ReplicatedLayout layout,
            Function<Shard, ClusterStatusCollector> collectors,
            ReplicaVerifier verifier,
            Supplier<Optional<SplitStatus>> lastSplit,
            Supplier<Optional<StandbyLag>> standby,
            PeerClient peers) {
        this.standby = standby;
        this.self = self;
        this.shards = shards;
        this.layout = layout;
        this.collectors = collectors;
        this.verifier = verifier;
        this.lastSplit = lastSplit;
        this.peers = peers;
    }

    /** Shard 0 responds for the whole cluster, and a data shard for itself. */
    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(AdminCommands.STATUS, (request, context) -> status(request, context.shard())),
                CommandHandler.of(AdminCommands.SHARD_LIST, (request, context) -> status().thenApply(this::listing)),
                CommandHandler.of(
                        AdminCommands.VERIFY,
                        (request, context) ->
                                context.shard().number() == 0 ? verify() : verifier.verify(context.shard())));
    }

    private CompletableFuture<ClusterStatus> status(StatusRequest request, Shard shard) {
        if (request.isOwn()) {
            return CompletableFuture.completedFuture(collectors.apply(shard).own());
        }
        return shard.number() == 0 ? status() : collectors.apply(shard).collect();
    }

    /** Queries every replica of every shard. */
    public CompletableFuture<ClusterStatus> status() {
        var now = layout.current();
        var others =
                IntStream.range(1, now.shardCount()).mapToObj(this::statusOf).toList();
        return collectors.apply(shards.metadata()).collect().thenCombine(Futures.allOf(others), (first, rest) -> {
            var all = new ArrayList<>(first.shards());
            rest.forEach(
                    shard -> all.add(shard.withTenants(now.tenantsOn(all.size()).size())));
            return new ClusterStatus(
                            first.cluster(),
                            all,
                            first.warnings(),
                            first.level(),
                            standby.get().orElse(null))
                    .withAwaitedShardWarnings();
        });
    }

    private CompletableFuture<ClusterStatus.ShardStatus> statusOf(int shard) {
        return statusFromLeader(shard)
                .exceptionallyCompose(notAsked -> shards.execute(shard, STATUS))
                .thenApply(response ->
                        withoutAbsentReplica(shard, response.shards().get(0)))
                .exceptionally(failure -> new ClusterStatus.ShardStatus(Integer.toString(shard), null, 0, List.of()));
    }

    /** Asks the leader if this node has no voting replica, and so does not know the members. Fails otherwise. */
    private CompletableFuture<ClusterStatus> statusFromLeader(int number) {
        return shards.find(number)
                .filter(shard -> shard.voterView().isEmpty())
                .flatMap(Shard::reportedLeader)
                .map(leader -> STATUS.withTimeout(LEADER_STATUS_MAX).sendTo(peers, leader.peerAddress()))
                .orElseGet(() -> CompletableFuture.failedFuture(new PeerRejectedException("the leader was not asked")));
    }

    private ClusterStatus.ShardStatus withoutAbsentReplica(int number, ClusterStatus.ShardStatus status) {
        var isAbsent = shards.find(number)
                .filter(shard -> shard.hasReplica() || shard.isListed())
                .isEmpty();
        var replicas = status.replicas().stream()
                .filter(replica -> !isAbsent || !replica.id().equals(self))
                .toList();
        return new ClusterStatus.ShardStatus(status.shard(), status.leader(), status.term(), replicas);
    }

    private ShardListing listing(ClusterStatus status) {
        var now = layout.current();
        return new ShardListing(
                status.shards().stream()
                        .map(shard -> {
                            var number = Integer.parseInt(shard.shard());
                            var upToDate = shard.replicas().stream()
                                    .filter(ClusterStatus.ReplicaStatus::isUpToDate)
                                    .count();
                            var tenants = now.tenantsOn(number).stream()
                                    .map(TenantName::value)
                                    .toList();
                            return new ShardListing.Entry(
                                    number,
                                    shard.leader(),
                                    shard.replicas().size(),
                                    (int) upToDate,
                                    tenants,
                                    rangesOn(number, now));
                        })
                        .toList(),
                lastSplit.get().orElse(null));
    }

    private static List<ShardListing.Range> rangesOn(int shard, Layout now) {
        return now.tenantsOn(shard).stream()
                .flatMap(tenant -> now.rangesOf(tenant).parts().stream()
                        .filter(part -> part.shard() == shard)
                        .map(part -> new ShardListing.Range(tenant.value(), part.range())))
                .toList();
    }

    private CompletableFuture<VerifyReport> verify() {
        var reports = new ArrayList<CompletableFuture<VerifyReport>>();
        reports.add(verifier.verify(shards.metadata()));
        IntStream.range(1, layout.current().shardCount()).mapToObj(this::verify).forEach(reports::add);
        return Futures.allOf(reports)
                .thenApply(all -> new VerifyReport(
                        all.stream().allMatch(VerifyReport::isAgreed),
                        all.stream().flatMap(report -> report.shards().stream()).toList()));
    }

    /** A shard that cannot be verified counts as one whose replicas do not agree. */
    private CompletableFuture<VerifyReport> verify(int shard) {
        return shards.execute(shard, Call.of(AdminCommands.VERIFY))
                .exceptionally(failure -> new VerifyReport(
                        false,
                        List.of(new VerifyReport.ShardReport(
                                Integer.toString(shard),
                                ClusterStatus.UNKNOWN,
                                List.of(ReplicaVerifier.failureReport(self, failure))))));
    }
}
