/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.tenant;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.Precondition;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.queue.BrokerClosedException;
import io.quorummq.core.tenant.DeletionStage;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantDirectory;
import io.quorummq.core.tenant.TenantDirectory.PartialStatistics;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants.TenantStatistics;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of tenants in a cluster with several shards. While this node is the leader of shard 0, it runs the
 * {@link PlacementSteps} one at a time, and finishes those that a failure or an earlier leader has left unfinished.
 */
public final class TenantPlacement implements TenantDirectory, NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(TenantPlacement.class);
    private static final CommandType<TenantRequest, Empty> RECONCILE = CommandType.writing(
            "tenant-reconcile", Target.METADATA_LEADER, TenantRequest.class, Empty.class, Duration.ofMinutes(5));
    private static final int WAITING_CHANGES_MAX = 1000;

    /** Catches what no failure announces: a command that arrived very late, or a split whose notice was lost. */
    private static final Duration RECONCILE_PERIOD = Duration.ofMinutes(1);

    private final Shards shards;
    private final ReplicatedLayout layout;
    private final Credentials credentials;
    private final Scheduler scheduler;
    private final OwnerCommands owners;
    private final StatisticsCollector collector;
    private final ExecutorService thread;
    private final AtomicBoolean isDue = new AtomicBoolean();
    private volatile boolean isFailureLogged;
    private CompletableFuture<?> reconciliation = CompletableFuture.completedFuture(null);
    private @Nullable Object reconciledTerm;
    private long reconciledNanos;

    record TenantRequest(TenantName tenant) {}

    public TenantPlacement(Shards shards, ReplicatedLayout layout, Credentials credentials, Scheduler scheduler) {
        this.shards = shards;
        this.layout = layout;
        this.credentials = credentials;
        this.scheduler = scheduler;
        this.thread = scheduler.newPool("tenant-placement", 1, WAITING_CHANGES_MAX);
        this.owners = new OwnerCommands(shards, scheduler);
        this.collector = new StatisticsCollector(owners);
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        var handlers = new ArrayList<>(owners.handlers());
        handlers.add(CommandHandler.of(RECONCILE, (request, context) -> settle(request.tenant())));
        return handlers;
    }

    /**
     * Makes shard 0 and the layout follow a tenant that has moved. May be called on any node, and again after a failure.
     * The future completes when the new owner has confirmed that it serves the tenant. The layout changes before that,
     * as soon as the previous owner reports the move, provided that it lists the new shard.
     */
    public static CompletableFuture<Empty> reconcile(Shards shards, TenantName tenant) {
        return shards.execute(0, Call.of(RECONCILE, new TenantRequest(tenant)));
    }

    private CompletableFuture<Empty> settle(TenantName name) {
        return run(steps -> {
                    steps.completeLayout();
                    steps.settle(name);
                    if (!layout.current().rangesOf(name).isEmpty()) {
                        isDue.set(true); // The tenant's other shards have yet to hear of the split.
                    }
                })
                .thenApply(done -> Empty.INSTANCE);
    }

    @Override
    public int shardCount() {
        return layout.current().shardCount();
    }

    @Override
    public CompletionStage<Void> create(Tenant tenant, OptionalInt shard) {
        return explainUnavailability(
                run(steps -> steps.create(tenant, shard)),
                ErrorKind.OTHER,
                "tenant " + tenant.name() + " is recorded and becomes usable when its shard is back");
    }

    @Override
    public CompletionStage<Void> delete(TenantName name, Precondition precondition) {
        return explainUnavailability(
                run(steps -> steps.delete(name, precondition)),
                ErrorKind.OTHER,
                "it is unknown whether tenant " + name + " was deleted");
    }

    @Override
    public CompletionStage<List<TenantStatistics>> statistics() {
        var own = OwnerCommands.statisticsOf(OwnerCommands.tenants(leader()));
        return explainUnavailability(
                collector.ofAll(own, shardCount()), ErrorKind.UNAVAILABLE, "the tenants cannot be listed completely");
    }

    @Override
    public CompletionStage<PartialStatistics> partialStatistics() {
        return collector.ofAvailable(OwnerCommands.statisticsOf(OwnerCommands.tenants(leader())), shardCount());
    }

    /** Also works on a node that is not the leader of shard 0. */
    @Override
    public CompletionStage<List<TenantStatistics>> statistics(TenantName name) {
        var local = shards.metadata().serving().map(OwnerCommands::tenants);
        var recorded = local.map(tenants -> tenants.get(name)).filter(tenant -> !tenant.isUnreadable());
        if (recorded.filter(tenant -> tenant.shards().equals(Set.of(0))).isPresent()) {
            return CompletableFuture.completedStage(local.orElseThrow().statistics(name::equals));
        }
        var home = recorded.map(Tenant::shard).orElseGet(() -> layout.current().shardOf(name));
        return explainUnavailability(
                collector.of(name, home), ErrorKind.UNAVAILABLE, "the usage of tenant " + name + " cannot be read");
    }

    /**
     * Turns an unavailable shard into an error for the client. That is left out after a loss of leadership, because the
     * request would then count as not executed and be repeated.
     */
    private <T> CompletionStage<T> explainUnavailability(
            CompletableFuture<T> result, ErrorKind kind, String consequence) {
        var term = shards.metadata().serving();
        return result.exceptionally(failure -> {
            var cause = FutureFailure.cause(failure);
            throw cause instanceof ShardUnavailableException
                            && shards.metadata().serving().equals(term)
                    ? CmqError.INTERNAL_ERROR
                            .explained(consequence + "; " + cause.getMessage())
                            .withKind(kind)
                    : new CompletionException(cause);
        });
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("reconcile tenants", this::check));
    }

    /** Starts a reconciliation if one is due. */
    private void check() {
        var term = shards.metadata().serving().map(LeaderContext::files).orElse(null);
        if (term == null || shardCount() == 1 || !reconciliation.isDone()) {
            return;
        }
        var now = scheduler.nanoTime();
        if (isDue.getAndSet(false)
                || !term.equals(reconciledTerm)
                || now - reconciledNanos >= RECONCILE_PERIOD.toNanos()) {
            reconciledTerm = term;
            reconciledNanos = now;
            reconciliation = reconcileAll();
            BackgroundTasks.whenDone(reconciliation, (done, failure) -> report(failure));
        }
    }

    /** Asks the data shards outside the thread, so that one that is unavailable does not hold up other changes. */
    private CompletableFuture<?> reconcileAll() {
        return run(steps -> {
                    steps.completeLayout();
                    steps.reopenOwnParts();
                    steps.records().forEach(tenant -> steps.updatePart(0, tenant));
                })
                .thenCompose(completed -> CompletableFuture.allOf(IntStream.range(1, shardCount())
                        .mapToObj(this::reconcile)
                        .toArray(CompletableFuture[]::new)));
    }

    private CompletableFuture<Void> reconcile(int shard) {
        return owners.deletionStages(shard)
                .thenCompose(stages -> owners.records(shard).thenCompose(theirs -> reconcile(shard, theirs, stages)));
    }

    private CompletableFuture<Void> reconcile(int shard, List<Tenant> theirs, Map<TenantName, DeletionStage> stages) {
        return run(steps -> {
            attempt(() -> steps.restoreLostParts(shard, theirs));
            steps.disagreements(shard, theirs).forEach(name -> attempt(() -> steps.settle(name)));
            theirs.stream()
                    .filter(tenant -> tenant.shard() == shard)
                    .forEach(tenant -> attempt(() -> steps.restoreIfUnrecorded(tenant)));
            steps.unreserved(shard, theirs).forEach(tenant -> attempt(() -> steps.reserveName(shard, tenant)));
            theirs.forEach(tenant -> attempt(() -> steps.updatePart(shard, tenant)));
            theirs.forEach(tenant -> attempt(() -> steps.reopenIfClosed(shard, tenant, stages)));
            attempt(() -> steps.releaseUnusedNames(shard, theirs));
        });
    }

    /** Keeps a tenant that a shard rejects from stopping the reconciliation of the others. */
    private static void attempt(Runnable step) {
        try {
            step.run();
        } catch (CmqException rejected) {
            LOG.warn(
                    "Failed to reconcile the records of a tenant: {}. Will retry in {} s",
                    rejected.getMessage(),
                    RECONCILE_PERIOD.toSeconds());
        }
    }

    private void report(@Nullable Throwable failure) {
        if (failure != null) {
            isDue.set(true);
            if (!isFailureLogged && shards.metadata().serving().isPresent()) {
                LOG.warn(
                        "Failed to reconcile the tenants of all shards: {}. Will keep retrying",
                        FutureFailure.cause(failure).getMessage());
            }
        }
        isFailureLogged = failure != null;
    }

    private CompletableFuture<Void> run(Consumer<PlacementSteps> change) {
        try {
            return CompletableFuture.runAsync(() -> runNow(change), thread);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(CmqError.INTERFACE_FREQUENCY.naming(
                    "more than " + WAITING_CHANGES_MAX + " changes of tenants are waiting"));
        }
    }

    private void runNow(Consumer<PlacementSteps> change) {
        try {
            change.accept(new PlacementSteps(leader(), layout, credentials, owners, scheduler));
        } catch (ShardUnavailableException | IllegalStateException e) {
            isDue.set(true);
            throw e;
        } finally {
            shards.metadata().serving().ifPresent(this::publishCreationTimes);
        }
    }

    private void publishCreationTimes(LeaderContext leader) {
        try {
            TenantCreationTimes.update(
                    leader.files(), OwnerCommands.tenants(leader).ownership().records());
        } catch (IOException fenced) {
            LOG.debug("Failed to record the creation times of tenants; the next leader will", fenced);
        }
    }

    private LeaderContext leader() {
        return shards.metadata().serving().orElseThrow(BrokerClosedException::new);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
