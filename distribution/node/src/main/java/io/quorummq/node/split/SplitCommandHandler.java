/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.split;

import io.quorummq.cluster.ClusterRequest;
import io.quorummq.cluster.Json;
import io.quorummq.cluster.SplitCopyReport;
import io.quorummq.cluster.SplitStatus;
import io.quorummq.cluster.SplitStep;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Futures;
import io.quorummq.node.layout.Layout;
import io.quorummq.node.layout.ReplicatedLayout;
import io.quorummq.node.layout.ShardSplit;
import io.quorummq.node.shard.Shard;
import io.quorummq.node.shard.Shards;
import io.quorummq.node.sharding.FounderProvider;
import io.quorummq.node.sharding.MetadataPropagation;
import io.quorummq.node.sharding.NewShardCheck;
import io.quorummq.node.sharding.NewShardRules;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the commands that start a split and that report on the last one. */
public record SplitCommandHandler(
        Shards shards,
        ReplicatedLayout layout,
        FeatureLevel level,
        NewShardCheck newShardCheck,
        FounderProvider founderProvider,
        MetadataPropagation propagation,
        PeerClient peers) {
    private static final Logger LOG = LoggerFactory.getLogger(SplitCommandHandler.class);

    /** Asks a shard's leader whether the split in the argument {@value #PLAN} is possible. */
    private static final String CHECK = "split-check";

    private static final String PLAN = "plan";
    private static final Duration ESTIMATE_MAX = Duration.ofSeconds(10);
    private static final int SHOWN_CHARACTERS_MAX = 80;

    /** Registers the commands. Must be called before the node starts. */
    public void register() {
        var commands = shards.metadata().commands();
        commands.onLeader(ClusterRequest.SHARD_SPLIT, (request, serving) -> split(request, serving.files()));
        commands.onReplica(ClusterRequest.SHARD_SPLIT_STATUS, request -> status());
        shards.forEachCurrentAndFuture(SplitCommandHandler::registerCheck);
    }

    private static void registerCheck(Shard shard) {
        shard.commands().onLeader(CHECK, (request, serving) -> {
            var obstacle = SourcePreparation.obstacle(ShardSplit.parse(request.argument(PLAN)), shard, serving);
            if (obstacle.isPresent()) {
                throw new PeerRejectedException(obstacle.get());
            }
            return CompletableFuture.completedFuture(Json.bytes(Map.of()));
        });
    }

    private CompletableFuture<byte[]> split(ClusterRequest request, LeaderFiles files) throws PeerRejectedException {
        var tenant = tenantIn(request);
        var planned = layout.current();
        NewShardRules.requireAllowed(level, planned);
        return founderProvider
                .foundersFor(planned.shardOf(tenant))
                .thenCompose(founders -> start(plan(tenant, planned, founders), planned, request, files));
    }

    private CompletableFuture<byte[]> start(
            ShardSplit split, Layout planned, ClusterRequest request, LeaderFiles files) {
        requireNoMove(split, planned);
        var checked = shards.execute(split.source(), ClusterRequest.of(CHECK).with(PLAN, split.text()))
                .thenCompose(possible -> estimate(split))
                .thenCompose(copies ->
                        newShardCheck.check(split.target(), split.founders()).thenApply(free -> copies));
        if (request.arguments().containsKey(ClusterRequest.DRY_RUN)) {
            return checked.thenApply(
                    copies -> statusOf(split, SplitStep.PLANNED, copies).bytes());
        }
        return checked.thenCompose(copies -> layout.update(files, before -> {
                    NewShardRules.requireUnchanged(planned, before, shards.metadata(), split.founders());
                    requireNoMove(split, before);
                    return before.withSplit(split);
                })
                .thenCompose(started -> {
                    LOG.info(
                            "Starting to split tenant {} from shard {} into shard {}",
                            split.tenant(),
                            split.source(),
                            split.target());
                    return propagation.awaitAllNodes();
                })
                .thenApply(known -> statusOf(split, SplitStep.COPYING, copies).bytes()));
    }

    private static void requireNoMove(ShardSplit split, Layout now) {
        if (split.source() > 0 && now.dataShard(split.source()).move().isPresent()) {
            throw new CompletionException(new PeerRejectedException("a replica of shard " + split.source()
                    + " is being moved: try again when 'quorummq cluster plan' no longer shows that move"));
        }
    }

    private static TenantName tenantIn(ClusterRequest request) throws PeerRejectedException {
        var name = request.argument(ClusterRequest.TENANT);
        if (!TenantName.isValid(name)) {
            throw new PeerRejectedException("tenant is '" + LineSanitizer.of(name, SHOWN_CHARACTERS_MAX)
                    + "'; allowed: a tenant that 'quorummq tenant list' shows");
        }
        return new TenantName(name);
    }

    private static ShardSplit plan(TenantName tenant, Layout now, List<Member> founders) {
        return new ShardSplit(
                now.lastSplit().map(ShardSplit::number).orElse(0L) + 1,
                tenant,
                now.shardOf(tenant),
                now.shardCount(),
                SplitStep.COPYING,
                founders,
                "");
    }

    private CompletableFuture<List<SplitCopyReport>> estimate(ShardSplit split) {
        var request = ClusterRequest.of(NodeCopies.ESTIMATE)
                .with(ClusterRequest.SHARD, Integer.toString(split.source()))
                .with(ClusterRequest.TENANT, split.tenant().value());
        return Futures.allOf(
                split.founders().stream().map(node -> estimate(node, request)).toList());
    }

    private CompletableFuture<SplitCopyReport> estimate(Member node, ClusterRequest request) {
        return peers.call(node.peerAddress(), ClusterRequest.SERVICE, request.bytes(), ESTIMATE_MAX)
                .thenApply(SplitCopyReport::parse)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        new PeerRejectedException("node " + node.label() + " cannot take part in the split: "
                                + FutureFailure.cause(failure).getMessage())));
    }

    private CompletableFuture<byte[]> status() throws PeerRejectedException {
        var split = layout.current()
                .lastSplit()
                .orElseThrow(() -> new PeerRejectedException("this node knows of no shard split"));
        var asked = split.step() == SplitStep.COPYING ? split.founders() : List.<Member>of();
        return Futures.allOf(asked.stream()
                        .map(node -> CopyPoll.ask(peers, node, split)
                                .handle((report, failure) -> Optional.ofNullable(report)))
                        .toList())
                .thenApply(reports -> statusOf(
                                split,
                                stepOf(split),
                                reports.stream().flatMap(Optional::stream).toList())
                        .bytes());
    }

    /** Returns the state of the cluster's last split, without asking other nodes. */
    public Optional<SplitStatus> lastSplit() {
        return layout.current().lastSplit().map(split -> statusOf(split, stepOf(split), List.of()));
    }

    private SplitStep stepOf(ShardSplit split) {
        return SplitCoordinator.stepOf(shards, split);
    }

    private static SplitStatus statusOf(ShardSplit split, SplitStep step, List<SplitCopyReport> copies) {
        return new SplitStatus(
                split.number(), split.tenant().value(), split.source(), split.target(), step, split.reason(), copies);
    }
}
