/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.status;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ShardListing;
import io.quorummq.control.protocol.SplitStatus;
import io.quorummq.control.protocol.VerifyReport;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.ShardCommands;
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
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Combines the status and the verification reports of all shards into those of the cluster. */
public final class ClusterReports {
    private static final Duration LEADER_STATUS_MAX = Duration.ofSeconds(4);

    private final String self;
    private final Shards shards;
    private final ReplicatedLayout layout;
    private final ClusterStatusCollector metadataStatus;
    private final ReplicaVerifier metadataVerifier;
    private final PeerClient peers;

    /** Creates the reports, given the components that report on shard 0. */
    public ClusterReports(
            String self,
            Shards shards,
            ReplicatedLayout layout,
            ClusterStatusCollector metadataStatus,
            ReplicaVerifier metadataVerifier,
            PeerClient peers) {
        this.peers = peers;
        this.self = self;
        this.shards = shards;
        this.layout = layout;
        this.metadataStatus = metadataStatus;
        this.metadataVerifier = metadataVerifier;
    }

    /** Registers the commands on shard 0. */
    public void register(ShardCommands commands, Supplier<Optional<SplitStatus>> lastSplit) {
        commands.onReplica(
                ClusterRequest.STATUS,
                request -> ClusterStatusCollector.isLocalStatusRequest(request)
                        ? metadataStatus.of(request)
                        : status().thenApply(ClusterStatus::bytes));
        commands.onReplica(
                ClusterRequest.SHARD_LIST,
                request -> status().thenApply(
                                status -> listing(status, lastSplit.get().orElse(null))));
        commands.onLeader(ClusterRequest.VERIFY, (request, serving) -> verify());
    }

    /** Queries every replica of every shard. */
    public CompletableFuture<ClusterStatus> status() {
        var now = layout.current();
        var others =
                IntStream.range(1, now.shardCount()).mapToObj(this::statusOf).toList();
        return metadataStatus.collect().thenCombine(Futures.allOf(others), (first, rest) -> {
            var all = new ArrayList<>(first.shards());
            rest.forEach(
                    shard -> all.add(shard.withTenants(now.tenantsOn(all.size()).size())));
            return new ClusterStatus(first.cluster(), all, first.warnings(), first.level());
        });
    }

    private CompletableFuture<ClusterStatus.ShardStatus> statusOf(int shard) {
        return statusFromLeader(shard)
                .exceptionallyCompose(notAsked -> execute(shard, ClusterRequest.STATUS))
                .thenApply(response -> withoutAbsentReplica(
                        shard, ClusterStatus.parse(response).shards().get(0)))
                .exceptionally(failure -> new ClusterStatus.ShardStatus(Integer.toString(shard), null, 0, List.of()));
    }

    /** Asks the leader if this node has no voting replica, and so does not know the members. Fails otherwise. */
    private CompletableFuture<byte[]> statusFromLeader(int number) {
        return shards.find(number)
                .filter(shard -> shard.voterView().isEmpty())
                .flatMap(Shard::reportedLeader)
                .map(leader -> peers.call(
                        leader.peerAddress(),
                        ClusterRequest.SERVICE,
                        ClusterRequest.of(ClusterRequest.STATUS).bytes(),
                        LEADER_STATUS_MAX))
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

    private byte[] listing(ClusterStatus status, @Nullable SplitStatus split) {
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
                        split)
                .bytes();
    }

    private static List<ShardListing.Range> rangesOn(int shard, Layout now) {
        return now.tenantsOn(shard).stream()
                .flatMap(tenant -> now.rangesOf(tenant).parts().stream()
                        .filter(part -> part.shard() == shard)
                        .map(part -> new ShardListing.Range(tenant.value(), part.range())))
                .toList();
    }

    private CompletableFuture<byte[]> verify() {
        var reports = new ArrayList<CompletableFuture<VerifyReport>>();
        reports.add(metadataVerifier.verify().thenApply(VerifyReport::parse));
        IntStream.range(1, layout.current().shardCount()).mapToObj(this::verify).forEach(reports::add);
        return Futures.allOf(reports)
                .thenApply(all -> new VerifyReport(
                                all.stream().allMatch(VerifyReport::isAgreed),
                                all.stream()
                                        .flatMap(report -> report.shards().stream())
                                        .toList())
                        .bytes());
    }

    /** A shard that cannot be verified counts as one whose replicas do not agree. */
    private CompletableFuture<VerifyReport> verify(int shard) {
        return execute(shard, ClusterRequest.VERIFY)
                .thenApply(VerifyReport::parse)
                .exceptionally(failure -> new VerifyReport(
                        false,
                        List.of(new VerifyReport.ShardReport(
                                Integer.toString(shard),
                                ClusterStatus.UNKNOWN,
                                List.of(ReplicaVerifier.failureReport(self, failure))))));
    }

    private CompletableFuture<byte[]> execute(int shard, String command) {
        return shards.execute(shard, ClusterRequest.of(command));
    }
}
