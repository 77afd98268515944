/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.MetadataPropagation;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.layout.ShardSplit.Trigger;
import io.quorummq.control.placement.FounderProvider;
import io.quorummq.control.placement.NewShardCheck;
import io.quorummq.control.placement.NewShardRules;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.SplitRequest;
import io.quorummq.control.protocol.AdminRequests.SpreadRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.SplitCopyReport;
import io.quorummq.control.protocol.SplitStatus;
import io.quorummq.control.protocol.SplitStep;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandContext;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.CmqException;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Futures;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the commands that spread a tenant for a split, start a split, and report on the last one. */
public record SplitCommandHandler(
        Shards shards,
        ReplicatedLayout layout,
        NewShardCheck newShardCheck,
        FounderProvider founderProvider,
        MetadataPropagation propagation,
        PeerClient peers)
        implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(SplitCommandHandler.class);

    private static final CommandType<SpreadRequest, Empty> SPREAD_AT_HOME = CommandType.writing(
            "tenant-spread-home", Target.SHARD_LEADER, SpreadRequest.class, Empty.class, Duration.ofSeconds(20));

    private static final int SHOWN_CHARACTERS_MAX = 80;
    private static final int BOUND_CHARACTERS_MAX = 256;

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(AdminCommands.SHARD_SPLIT, (request, context) -> split(request, context.files())),
                CommandHandler.of(AdminCommands.SHARD_SPLIT_STATUS, (request, context) -> status()),
                CommandHandler.of(AdminCommands.TENANT_SPREAD, (request, context) -> spread(request)),
                CommandHandler.of(SPREAD_AT_HOME, SplitCommandHandler::spreadAtHome));
    }

    private CompletableFuture<Empty> spread(SpreadRequest request) throws PeerRejectedException {
        var tenant = checkedTenant(request.tenant());
        return shards.execute(layout.current().shardOf(tenant), Call.of(SPREAD_AT_HOME, request));
    }

    private static CompletableFuture<Empty> spreadAtHome(SpreadRequest request, CommandContext context) {
        return context.leader()
                .engine()
                .tenants()
                .change(new TenantName(request.tenant()), tenant -> tenant.allowingSpread(!request.cancel()))
                .toCompletableFuture()
                .thenApply(stored -> Empty.INSTANCE)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        FutureFailure.cause(failure) instanceof CmqException rejection
                                ? new PeerRejectedException(String.valueOf(rejection.getMessage()))
                                : failure));
    }

    private CompletableFuture<SplitStatus> split(SplitRequest request, LeaderFiles files) throws PeerRejectedException {
        var subject = new Subject(
                checkedTenant(request.tenant()),
                Optional.ofNullable(request.range()).map(NameRange::parse),
                request.isConfirmed() ? Trigger.CONFIRMED : Trigger.MANUAL);
        return start(subject, request.isDryRun(), files);
    }

    /**
     * Starts an automatic split on shard 0's leader. The future completes when all nodes know of the split, and fails
     * with a {@link PeerRejectedException} if it is not possible.
     *
     * @param range the names to move, or null to move the whole tenant
     */
    public CompletableFuture<SplitStatus> startAutomatic(
            TenantName tenant, @Nullable NameRange range, LeaderFiles files) {
        try {
            return start(new Subject(tenant, Optional.ofNullable(range), Trigger.AUTOMATIC), false, files);
        } catch (PeerRejectedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<SplitStatus> start(Subject subject, boolean isDryRun, LeaderFiles files)
            throws PeerRejectedException {
        var planned = layout.current();
        NewShardRules.requireAllowed(planned);
        subject.requireShortBounds();
        return founderProvider.foundersFor(subject.sourceIn(planned)).thenCompose(founders -> {
            var split = subject.plan(planned, founders);
            requireNoMove(split, planned);
            return check(split)
                    .thenCompose(copies -> isDryRun
                            ? CompletableFuture.completedFuture(statusOf(split, SplitStep.PLANNED, copies))
                            : begin(split, planned, files)
                                    .thenApply(known -> statusOf(split, SplitStep.COPYING, copies)));
        });
    }

    private CompletableFuture<List<SplitCopyReport>> check(ShardSplit split) {
        return shards.execute(
                        split.source(), Call.of(SourcePreparation.CHECK, new NodeCopies.PlanRequest(split.text())))
                .thenCompose(possible -> estimate(split))
                .thenCompose(copies ->
                        newShardCheck.check(split.target(), split.founders()).thenApply(free -> copies));
    }

    private CompletableFuture<?> begin(ShardSplit split, Layout planned, LeaderFiles files) {
        return layout.update(files, before -> {
                    NewShardRules.requireUnchanged(planned, before, shards.metadata(), split.founders());
                    requireNoMove(split, before);
                    if (split.isAutomatic()) {
                        requireAutomaticSplits(before);
                    }
                    return before.withSplit(split);
                })
                .thenCompose(started -> {
                    LOG.info(
                            "Starting to split {} from shard {} into shard {}",
                            split.subject(),
                            split.source(),
                            split.target());
                    return propagation.awaitAllNodes();
                });
    }

    private void requireAutomaticSplits(Layout now) {
        if (!now.policy().autoSplit().isOn()
                || now.policy().isPausedAt(shards.metadata().clock().millis())
                || !now.moves().isEmpty()) {
            throw new CompletionException(new PeerRejectedException(
                    "automatic splits have been turned off or paused, or a replica is being moved"));
        }
    }

    private static void requireNoMove(ShardSplit split, Layout now) {
        if (split.source() > 0 && now.dataShard(split.source()).move().isPresent()) {
            throw new CompletionException(new PeerRejectedException("a replica of shard " + split.source()
                    + " is being moved: try again when 'quorummq cluster plan' no longer shows that move"));
        }
    }

    private static TenantName checkedTenant(String name) throws PeerRejectedException {
        if (!TenantName.isValid(name)) {
            throw new PeerRejectedException("tenant is '" + LineSanitizer.of(name, SHOWN_CHARACTERS_MAX)
                    + "'; allowed: a tenant that 'quorummq tenant list' shows");
        }
        return new TenantName(name);
    }

    private CompletableFuture<List<SplitCopyReport>> estimate(ShardSplit split) {
        var call = Call.of(NodeCopies.ESTIMATE, new NodeCopies.PlanRequest(split.text()));
        return Futures.allOf(
                split.founders().stream().map(node -> estimate(node, call)).toList());
    }

    private CompletableFuture<SplitCopyReport> estimate(Member node, Call<SplitCopyReport> call) {
        return call.sendTo(peers, node.peerAddress())
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        new PeerRejectedException("node " + node.label() + " cannot take part in the split: "
                                + FutureFailure.cause(failure).getMessage())));
    }

    private CompletableFuture<SplitStatus> status() throws PeerRejectedException {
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
                        reports.stream().flatMap(Optional::stream).toList()));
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
                split.number(),
                split.tenant().value(),
                split.range(),
                split.source(),
                split.target(),
                step,
                split.reason(),
                copies);
    }

    /** The tenant or range that is to move, and who has asked for that. */
    private record Subject(TenantName tenant, Optional<NameRange> range, Trigger trigger) {
        void requireShortBounds() throws PeerRejectedException {
            var length = range.map(names -> Math.max(
                            names.from().length(), names.to().orElse("").length()))
                    .orElse(0);
            if (length > BOUND_CHARACTERS_MAX) {
                throw new PeerRejectedException(
                        "a bound of the range has " + length + " characters; allowed: at most " + BOUND_CHARACTERS_MAX);
            }
        }

        /** Returns the shard on which the range begins. That shard checks whether it has all of the range. */
        int sourceIn(Layout now) {
            return range.map(names -> now.shardOf(tenant, names.from())).orElseGet(() -> now.shardOf(tenant));
        }

        ShardSplit plan(Layout now, List<Member> founders) {
            return new ShardSplit(
                    now.lastSplit().map(ShardSplit::number).orElse(0L) + 1,
                    tenant,
                    sourceIn(now),
                    now.shardCount(),
                    SplitStep.COPYING,
                    founders,
                    "",
                    range,
                    trigger);
        }
    }
}
