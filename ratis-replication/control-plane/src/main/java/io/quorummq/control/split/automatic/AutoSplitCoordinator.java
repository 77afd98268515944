/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import io.quorummq.control.layout.AutoSplitState;
import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.placement.PlacementCoordinator;
import io.quorummq.control.protocol.AutoSplitStatus;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.LeadershipTransferResponse;
import io.quorummq.control.protocol.LoadReport;
import io.quorummq.control.protocol.SplitProposal;
import io.quorummq.control.protocol.SplitStep;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.Shards;
import io.quorummq.control.split.SplitCommandHandler;
import io.quorummq.core.limit.ResourceLimits;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Futures;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.peer.PeerClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies {@link SplitPolicy} while this node is the leader of shard 0 and automatic splits are on. */
public final class AutoSplitCoordinator implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(AutoSplitCoordinator.class);

    private static final Duration WARNING_PERIOD = Duration.ofHours(1);

    private final Shards shards;
    private final ReplicatedLayout layout;
    private final PlacementCoordinator placement;
    private final SplitCommandHandler splits;
    private final PeerClient peers;
    private final ReplicationSettings settings;
    private final LongFunction<ResourceLimits> limits;
    private final LongSupplier nanoTicker;
    private final Map<SplitNeed.Cause, Integer> splitCounts = new ConcurrentHashMap<>();
    private volatile @Nullable Term term;

    /** What one leader of shard 0 remembers. Its rounds do not overlap. */
    private static final class Term {
        private final LeaderContext leader;
        private final LoadHistory history;
        private CompletableFuture<Void> round = CompletableFuture.completedFuture(null);
        private long checkedAt;
        private volatile long warningDue;
        private volatile String lastFailure = "";
        private volatile SplitDecision decision = SplitDecision.NOTHING;

        Term(LeaderContext leader, LoadHistory history, long now) {
            this.leader = leader;
            this.history = history;
            checkedAt = now;
            warningDue = now;
        }
    }

    /**
     * Creates the coordinator.
     *
     * @param limits returns the limits of an engine with the given number of bytes
     */
    public AutoSplitCoordinator(
            Shards shards,
            ReplicatedLayout layout,
            PlacementCoordinator placement,
            SplitCommandHandler splits,
            PeerClient peers,
            ReplicationSettings settings,
            LongFunction<ResourceLimits> limits,
            LongSupplier nanoTicker) {
        this.shards = shards;
        this.layout = layout;
        this.placement = placement;
        this.splits = splits;
        this.peers = peers;
        this.nanoTicker = nanoTicker;
        this.settings = settings;
        this.limits = limits;
    }

    private SplitPolicy policy() {
        var thresholds = settings.autoSplit();
        return new SplitPolicy(thresholds, !settings.leaderBalanceDelay().isZero(), limits);
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("split shards automatically", this::check));
    }

    /** Starts a round if one is due. */
    private void check() {
        var thresholds = settings.autoSplit();
        var serving = shards.metadata().serving();
        var hasThreshold = thresholds.queues() > 0 || !thresholds.busyTime().isZero() || thresholds.bytes() > 0;
        var now = nanoTicker.getAsLong();
        var current = term;
        if (serving.isEmpty()
                || !hasThreshold
                || !layout.current().policy().autoSplit().isOn()) {
            term = null;
        } else if (current == null || !current.leader.equals(serving.get())) {
            term = new Term(serving.get(), new LoadHistory(thresholds), now);
        } else if (current.round.isDone()
                && now - current.checkedAt >= thresholds.checkPeriod().toNanos()) {
            current.checkedAt = now;
            current.round = round(current);
            BackgroundTasks.whenDone(current.round, (done, failure) -> {
                if (failure != null && isCurrent(current)) {
                    LOG.warn("Failed to check whether a shard needs a split; will retry", failure);
                }
            });
        }
    }

    private boolean isCurrent(Term asked) {
        return shards.metadata().serving().equals(Optional.of(asked.leader))
                && !asked.leader.files().isFenced();
    }

    private CompletableFuture<Void> round(Term current) {
        var known = layout.current();
        if (known.runningSplit().isPresent()) {
            current.decision = SplitDecision.NOTHING;
            return CompletableFuture.completedFuture(null);
        }
        var ended = known.lastSplit()
                .filter(split -> split.number() > known.policy().autoSplit().seenSplit());
        if (ended.isPresent()) {
            return pauseAfter(current, ended.get());
        }
        return measure(current).thenCompose(this::decide).thenCompose(decision -> {
            warnAboutObstacles(current, decision);
            current.decision = decision;
            return decision.step()
                    .filter(step -> pauseLeft(layout.current()).isZero()
                            && layout.current().lastSplit().equals(known.lastSplit()))
                    .map(step -> perform(current, step))
                    .orElseGet(() -> CompletableFuture.completedFuture(null));
        });
    }

    /** An operator's split is followed by a pause as well, so that its effect can be measured. */
    private CompletableFuture<Void> pauseAfter(Term current, ShardSplit split) {
        var isCancelled = split.step() == SplitStep.CANCELLED;
        var pause = settings.autoSplit().pause();
        current.history.clear();
        current.decision = SplitDecision.NOTHING;
        current.lastFailure = isCancelled ? split.reason() : "";
        return store(
                current,
                state -> isCancelled
                        ? state.afterFailure(split.number(), clusterMillis(), pause)
                        : state.afterSuccess(split.number(), clusterMillis(), pause));
    }

    private CompletableFuture<Void> store(Term current, UnaryOperator<AutoSplitState> change) {
        return layout.update(
                        current.leader.files(),
                        now -> now.withPolicy(stored -> stored.withAutoSplit(change.apply(stored.autoSplit()))))
                .thenAccept(updated -> {});
    }

    private CompletableFuture<ClusterLoad> measure(Term current) {

        var reports = new ConcurrentHashMap<String, LoadReport>();
        var asked = shards.metadata().members().stream()
                .map(node -> Call.of(LoadReporter.REPORT)
                        .sendTo(peers, node.peerAddress())
                        .thenAccept(response -> reports.put(node.label(), response))
                        .exceptionally(failure -> {
                            LOG.debug("Node {} did not report its load", node.label(), failure);
                            return null;
                        }))
                .toList();
        return Futures.allOf(asked)
                .thenCompose(responded -> placement.survey())
                .thenApply(state -> current.history.observe(state, reports, nanoTicker.getAsLong()));
    }

    private CompletableFuture<SplitDecision> decide(ClusterLoad cluster) {
        var policy = policy();
        var needs = policy.needs(cluster);
        if (needs.isEmpty()) {
            return CompletableFuture.completedFuture(SplitDecision.NOTHING);
        }
        return Futures.allOf(needs.stream().map(this::askForProposal).toList())
                .thenApply(proposals -> policy.decide(cluster, need -> proposals.get(needs.indexOf(need))));
    }

    private CompletableFuture<SplitProposal> askForProposal(SplitNeed need) {
        var request = new LoadReporter.ProposalRequest(
                need.cause() == SplitNeed.Cause.LOAD, need.cause() == SplitNeed.Cause.SIZE);
        return shards.execute(need.shard().shard(), Call.of(LoadReporter.PROPOSAL, request))
                .exceptionally(failure -> SplitProposal.none("its leader did not respond: " + messageOf(failure)));
    }

    private void warnAboutObstacles(Term current, SplitDecision decision) {
        var now = nanoTicker.getAsLong();
        if (decision.obstacles().size() > current.decision.obstacles().size() || now - current.warningDue >= 0) {
            current.warningDue = now + WARNING_PERIOD.toNanos();
            decision.obstacles().forEach(obstacle -> LOG.warn("{}", obstacle));
        }
    }

    private CompletableFuture<Void> perform(Term current, SplitDecision.Step step) {
        LOG.info("Starting an automatic step: {}", step.description());
        var pause = settings.autoSplit().pause();
        return start(current, step)
                .thenRun(() -> {
                    current.history.clear();
                    current.decision = SplitDecision.NOTHING;
                })
                .exceptionallyCompose(failure -> {
                    current.lastFailure = messageOf(failure);
                    LOG.warn("Failed to {}; will retry after a pause: {}", step.description(), current.lastFailure);
                    return store(current, state -> state.afterFailure(state.seenSplit(), clusterMillis(), pause));
                });
    }

    private CompletableFuture<Void> start(Term current, SplitDecision.Step step) {
        if (step instanceof SplitDecision.Split split) {
            return splits.startAutomatic(split.part().tenant(), split.part().range(), current.leader.files())
                    .thenRun(() -> splitCounts.merge(split.need().cause(), 1, Integer::sum));
        }
        var transfer = (SplitDecision.Transfer) step;
        return shards.transferLeadership(transfer.shard(), transfer.node())
                .thenAccept(LeadershipTransferResponse::requireServing);
    }

    private static String messageOf(Throwable failure) {
        var cause = FutureFailure.cause(failure);
        var message = cause.getMessage();
        return message == null ? cause.toString() : message;
    }

    private long clusterMillis() {
        return shards.metadata().clock().millis();
    }

    private Duration pauseLeft(Layout known) {
        return Duration.ofMillis(Math.max(0, known.policy().autoSplit().pauseEndMillis() - clusterMillis()));
    }

    /** Describes the result of the last round. Must be called on the leader of shard 0. */
    public AutoSplitStatus status(Layout known) {
        var state = known.policy().autoSplit();
        var current = term;
        if (!state.isOn() || current == null) {
            return new AutoSplitStatus(state.isOn(), List.of(), List.of());
        }
        var decision = current.decision;
        var obstacles = new ArrayList<>(decision.obstacles());
        var pauseLeft = pauseLeft(known);
        if (decision.step().isPresent() && !pauseLeft.isZero()) {
            var failure = current.lastFailure;
            obstacles.add("Automatic splits pause for another " + (pauseLeft.toSeconds() + 1) + " s after "
                    + (state.failures() == 0 ? "a split" : "a failure" + (failure.isEmpty() ? "" : ": " + failure))
                    + ".");
        }
        return new AutoSplitStatus(
                true,
                decision.step().stream().map(SplitDecision.Step::description).toList(),
                obstacles);
    }

    @Override
    public List<String> warnings() {
        var current = term;
        return current == null ? List.of() : current.decision.obstacles();
    }

    int obstacleCount() {
        var current = term;
        return current == null ? 0 : current.decision.obstacles().size();
    }

    int splitCount(SplitNeed.Cause cause) {
        return splitCounts.getOrDefault(cause, 0);
    }
}
