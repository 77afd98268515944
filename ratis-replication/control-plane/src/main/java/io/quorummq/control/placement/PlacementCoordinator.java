/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.MetadataPropagation;
import io.quorummq.control.layout.ReplicaMove;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.placement.planner.ClusterState;
import io.quorummq.control.placement.planner.Planner;
import io.quorummq.control.placement.planner.Step;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the planner while this node is the leader of shard 0. Each round surveys the nodes and then makes at most one
 * change to the layout: it records what the shards have done, or else the planner's next step.
 */
public final class PlacementCoordinator implements FounderProvider, NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementCoordinator.class);
    private static final Duration HANDOVER_PAUSE = Duration.ofSeconds(10);

    private final String self;
    private final Shard metadata;
    private final ReplicatedLayout layout;
    private final MetadataPropagation propagation;
    private final PeerClient peers;
    private final ClusterState.Limits limits;
    private final LongSupplier nanoTicker;
    private final Supplier<UUID> ids;
    private final AtomicBoolean isBusy = new AtomicBoolean();
    private @Nullable Term term;
    private volatile @Nullable Assessment last;
    private long handoverDue;

    private record Term(LeaderContext leader, PlannerMemory memory) {}

    public PlacementCoordinator(
            String self,
            Shard metadata,
            ReplicatedLayout layout,
            MetadataPropagation propagation,
            PeerClient peers,
            ClusterState.Limits limits,
            Supplier<UUID> ids,
            LongSupplier nanoTicker) {
        this.ids = ids;
        this.self = self;
        this.metadata = metadata;
        this.layout = layout;
        this.propagation = propagation;
        this.peers = peers;
        this.limits = limits;
        this.nanoTicker = nanoTicker;
        handoverDue = nanoTicker.getAsLong();
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("plan the placement of replicas", this::check));
    }

    /** Starts a round unless one is running. */
    private void check() {
        var current = currentTerm();
        if (current.isEmpty()) {
            last = null;
            return;
        }
        handOverIfDraining();
        if (layout.current().shardCount() > 1 && isBusy.compareAndSet(false, true)) {
            BackgroundTasks.whenDone(round(current.get()), (done, failure) -> {
                isBusy.set(false);
                if (failure != null && isCurrent(current.get())) {
                    LOG.warn("Failed to plan the placement of replicas; will retry", failure);
                }
            });
        }
    }

    private synchronized Optional<Term> currentTerm() {
        var serving = metadata.serving();
        if (serving.isEmpty()) {
            term = null;
        } else if (term == null || !term.leader().equals(serving.get())) {
            term = new Term(serving.get(), new PlannerMemory(limits, nanoTicker));
        }
        return Optional.ofNullable(term);
    }

    private boolean isCurrent(Term asked) {
        return metadata.serving().equals(Optional.of(asked.leader()))
                && !asked.leader().files().isFenced();
    }

    private void handOverIfDraining() {
        var policy = layout.current().policy();
        var now = nanoTicker.getAsLong();
        if (policy.draining().contains(self)
                && !policy.isPausedAt(metadata.clock().millis())
                && now - handoverDue >= 0) {
            handoverDue = now + HANDOVER_PAUSE.toNanos();
            BackgroundTasks.logFailure(
                    LeadershipHandover.start(metadata, policy), "transferring the leadership of a draining node");
        }
    }

    /** The next round follows a change at once, so that a series of small moves does not wait for the timer. */
    private CompletableFuture<Boolean> round(Term current) {
        return assess(current)
                .thenCompose(assessed -> act(current, assessed))
                .thenCompose(hasChanged -> hasChanged
                        ? propagation.awaitAllNodes().thenCompose(known -> round(current))
                        : CompletableFuture.completedFuture(false));
    }

    /** Surveys the cluster now. The future fails with a {@link PeerRejectedException} unless this node is the leader. */
    CompletableFuture<Assessment> assess() {
        return currentTerm().map(this::assess).orElseGet(() -> CompletableFuture.failedFuture(metadata.noLeader()));
    }

    /** Returns the planner's input at this moment. The future fails unless this node is the leader of shard 0. */
    public CompletableFuture<ClusterState> survey() {
        return assess().thenApply(Assessment::state);
    }

    private CompletableFuture<Assessment> assess(Term current) {
        return layout.latest(current.leader().files())
                .thenCompose(known -> ClusterSurvey.take(known, metadata.members(), peers))
                .thenApply(survey -> {
                    if (!isCurrent(current) || survey.nodes().isEmpty()) {
                        throw new CompletionException(
                                new PeerRejectedException("the leader has just changed: try again in a moment"));
                    }
                    var millis = metadata.clock().millis();
                    var assessed = new Assessment(self, survey, current.memory().observe(survey, millis), millis);
                    last = assessed;
                    return assessed;
                });
    }

    /** Returns the latest assessment while this node is the leader of shard 0 in a cluster with several shards. */
    Optional<Assessment> lastAssessment() {
        return Optional.ofNullable(last).filter(known -> known.survey().layout().shardCount() > 1);
    }

    private CompletableFuture<Boolean> act(Term current, Assessment assessed) {
        var survey = assessed.survey();
        if (!survey.followed(survey.layout()).equals(survey.layout())) {
            return record(current, survey, survey::followed, () -> logEndedMoves(survey));
        }
        var step = Planner.next(assessed.state());
        if (step.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        var shard = step.get().shard();
        if (step.get() instanceof Step.Move planned) {
            var move = resolve(planned, survey);
            return record(
                    current,
                    survey,
                    before -> before.withDataShard(shard, known -> known.withMove(Optional.of(move))),
                    () -> LOG.info("Starting a move: {}, because {}", move.description(), move.reason()));
        }
        var move = survey.pendingMove(shard).orElseThrow();
        return record(
                current,
                survey,
                before -> before.withDataShard(shard, known -> known.withMove(Optional.empty())),
                () -> {
                    current.memory().aborted(move);
                    LOG.warn(
                            "Aborted the move in which {}, because {}",
                            move.description(),
                            step.get().reason());
                });
    }

    private ReplicaMove resolve(Step.Move planned, ClusterSurvey survey) {
        var members = survey.leader(planned.shard()).orElseThrow().members();
        return new ReplicaMove(
                planned.shard(),
                planned.from()
                        .map(node -> members.stream()
                                .filter(member -> member.label().equals(node))
                                .findAny()
                                .orElseThrow()),
                planned.to().map(node -> survey.node(node).orElseThrow()),
                ids.get(),
                planned.reason());
    }

    /** Changes the layout, unless something that the decision was based on has changed during the survey. */
    private CompletableFuture<Boolean> record(
            Term current, ClusterSurvey survey, UnaryOperator<Layout> change, Runnable onRecorded) {
        var surveyed = survey.layout();
        var isApplied = new AtomicBoolean();
        return layout.update(current.leader().files(), before -> {
                    isApplied.set(before.dataShards().equals(surveyed.dataShards())
                            && before.policy().equals(surveyed.policy())
                            && before.lastSplit().equals(surveyed.lastSplit()));
                    return isApplied.get() ? change.apply(before) : before;
                })
                .thenApply(after -> {
                    if (isApplied.get()) {
                        onRecorded.run();
                    }
                    return isApplied.get();
                });
    }

    private static void logEndedMoves(ClusterSurvey survey) {
        survey.layout().moves().stream()
                .filter(move -> survey.pendingMove(move.shard()).isEmpty())
                .forEach(move -> LOG.info(
                        "The move of shard {} has ended; its replicas are on {}",
                        move.shard(),
                        String.join(", ", survey.holders(move.shard()))));
    }

    @Override
    public CompletableFuture<List<Member>> foundersFor(int source) {
        return assess().thenApply(assessed -> {
            var survey = assessed.survey();
            var chosen = source > 0
                    ? survey.holders(source)
                    : Planner.nodesForNewShard(
                            assessed.state(),
                            0,
                            survey.nodes().stream().map(Member::label).collect(Collectors.toSet()));
            return survey.nodes().stream()
                    .filter(node -> chosen.contains(node.label()))
                    .toList();
        });
    }
}
