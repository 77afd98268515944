/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.tenant;

import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.protocol.TenantListing;
import io.quorummq.control.shard.CommandContext;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.CmqException;
import io.quorummq.core.tenant.DeletionStage;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.TenantOwnership;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * The commands with which shard 0's leader reaches the {@link TenantOwnership} of a data shard. All of them are
 * idempotent, so they are retried for a while after any failure. They then fail with {@link ShardUnavailableException}.
 */
record OwnerCommands(Shards shards, Scheduler scheduler) {
    /** How long a command is retried, which covers a normal failover. */
    private static final Duration RETRIES_MAX = Duration.ofSeconds(4);

    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final CommandType<RecordRequest, TenantListing> ADOPT = changeOfRecord("tenant-adopt");
    private static final CommandType<RecordRequest, TenantListing> DROP = changeOfRecord("tenant-drop");
    private static final CommandType<RecordRequest, TenantListing> REQUIRE_EMPTY =
            changeOfRecord("tenant-require-empty");
    private static final CommandType<RecordRequest, TenantListing> MERGE_RANGES = changeOfRecord("tenant-merge-ranges");
    private static final CommandType<RecordRequest, TenantListing> RESTORE_PART = changeOfRecord("tenant-restore-part");
    private static final CommandType<RecordRequest, TenantListing> REPAIR = changeOfRecord("tenant-repair");
    private static final CommandType<RecordRequest, TenantListing> RESERVE_NAME = changeOfRecord("tenant-reserve-name");
    private static final CommandType<RecordRequest, TenantListing> RELEASE_NAME = changeOfRecord("tenant-release-name");
    private static final CommandType<RecordRequest, TenantListing> RESTORE_LEFTOVER =
            changeOfRecord("tenant-restore-leftover");
    private static final CommandType<StageRequest, TenantListing> ADVANCE_DELETION =
            changeAtStage("tenant-advance-deletion");
    private static final CommandType<StageRequest, TenantListing> DROP_CLOSED = changeAtStage("tenant-drop-closed");
    private static final CommandType<Empty, StageListing> STAGES = CommandType.reading(
            "tenant-deletion-stages", Target.DATA_SHARD_LEADER, Empty.class, StageListing.class, ATTEMPT_MAX);
    private static final CommandType<Empty, TenantListing> RECORDS = CommandType.reading(
            "tenant-records", Target.DATA_SHARD_LEADER, Empty.class, TenantListing.class, ATTEMPT_MAX);

    private static final CommandType<Empty, TenantListing> STATISTICS = CommandType.reading(
            "tenant-statistics", Target.SHARD_LEADER, Empty.class, TenantListing.class, ATTEMPT_MAX);

    /** Holds a {@link TenantListing} with one record, as JSON. */
    record RecordRequest(String record) {
        Tenant tenant() {
            return JsonCodec.parse(record, TenantListing.class).records().stream()
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("the request has no tenant record"));
        }
    }

    /** Adds the number of a {@link DeletionStage} to a {@link RecordRequest}. */
    record StageRequest(String record, long stage) {}

    /** Holds the numbers of a shard's {@linkplain TenantOwnership#deletionStages stages}, by tenant. */
    record StageListing(Map<String, Long> stages) {
        static StageListing of(Map<TenantName, DeletionStage> stages) {
            return new StageListing(stages.entrySet().stream()
                    .collect(Collectors.toMap(
                            entry -> entry.getKey().value(),
                            entry -> entry.getValue().number())));
        }

        Map<TenantName, DeletionStage> byTenant() {
            return stages.entrySet().stream()
                    .collect(Collectors.toMap(
                            entry -> new TenantName(entry.getKey()), entry -> new DeletionStage(entry.getValue())));
        }
    }

    private interface StageChange {
        CompletionStage<Void> apply(TenantOwnership ownership, Tenant tenant, DeletionStage stage);
    }

    private static CommandType<RecordRequest, TenantListing> changeOfRecord(String name) {
        return CommandType.writing(
                name, Target.DATA_SHARD_LEADER, RecordRequest.class, TenantListing.class, ATTEMPT_MAX);
    }

    private static CommandType<StageRequest, TenantListing> changeAtStage(String name) {
        return CommandType.writing(
                name, Target.DATA_SHARD_LEADER, StageRequest.class, TenantListing.class, ATTEMPT_MAX);
    }

    List<CommandHandler<?, ?>> handlers() {
        return List.of(
                CommandHandler.of(
                        ADOPT,
                        (request, context) -> respond(tenants(context.leader())
                                .ownership()
                                .adopt(request.tenant())
                                .thenApply(
                                        known -> TenantListing.of(known.stream().toList())))),
                CommandHandler.of(RESTORE_PART, this::restoreOwnPart),
                handler(DROP, TenantOwnership::drop),
                handler(REQUIRE_EMPTY, TenantOwnership::requireEmpty),
                stageHandler(ADVANCE_DELETION, TenantOwnership::advanceDeletion),
                stageHandler(DROP_CLOSED, TenantOwnership::dropClosed),
                CommandHandler.immediate(
                        STAGES,
                        (request, context) -> StageListing.of(
                                tenants(context.leader()).ownership().deletionStages())),
                handler(RESTORE_LEFTOVER, TenantOwnership::restoreLeftover),
                handler(MERGE_RANGES, TenantOwnership::mergeRanges),
                handler(REPAIR, TenantOwnership::repair),
                handler(RESERVE_NAME, TenantOwnership::reserveName),
                handler(RELEASE_NAME, TenantOwnership::releaseName),
                CommandHandler.immediate(
                        RECORDS,
                        (request, context) -> TenantListing.of(
                                tenants(context.leader()).ownership().records())),
                CommandHandler.immediate(STATISTICS, (request, context) -> statisticsOf(tenants(context.leader()))));
    }

    private CommandHandler<RecordRequest, TenantListing> handler(
            CommandType<RecordRequest, TenantListing> type,
            BiFunction<TenantOwnership, Tenant, CompletionStage<Void>> change) {
        return CommandHandler.of(
                type,
                (request, context) ->
                        respond(change.apply(tenants(context.leader()).ownership(), request.tenant())
                                .thenApply(done -> TenantListing.of(List.of()))));
    }

    private CommandHandler<StageRequest, TenantListing> stageHandler(
            CommandType<StageRequest, TenantListing> type, StageChange change) {
        return CommandHandler.of(type, (request, context) -> {
            var tenant = new RecordRequest(request.record()).tenant();
            return respond(
                    change.apply(tenants(context.leader()).ownership(), tenant, new DeletionStage(request.stage()))
                            .thenApply(done -> TenantListing.of(List.of())));
        });
    }

    private CompletableFuture<TenantListing> restoreOwnPart(RecordRequest request, CommandContext context) {
        return respond(tenants(context.leader())
                .ownership()
                .restorePart(request.tenant())
                .thenApply(isStored -> {
                    if (isStored) {
                        BackgroundTasks.logFailure(
                                context.shard().raft().resign(), "restarting a shard whose tenant was restored");
                    }
                    return TenantListing.of(List.of());
                }));
    }

    static Tenants tenants(LeaderContext leader) {
        return leader.engine().tenants();
    }

    /** Reads the records last, so that a tenant that is missing from the statistics has a record of where it went. */
    static TenantListing statisticsOf(Tenants tenants) {
        var statistics = tenants.statistics(any -> true);
        return new TenantListing(tenants.ownership().records(), statistics, null, Map.of());
    }

    private CompletableFuture<TenantListing> respond(CompletionStage<TenantListing> result) {
        return result.toCompletableFuture().exceptionally(failure -> {
            if (FutureFailure.cause(failure) instanceof CmqException rejection) {
                return TenantListing.rejecting(rejection);
            }
            throw new CompletionException(FutureFailure.cause(failure));
        });
    }

    /** Calls {@link TenantOwnership#adopt} on the shard that the record names. */
    CompletableFuture<Optional<Tenant>> adopt(Tenant tenant) {
        return change(tenant.shard(), ADOPT, tenant)
                .thenApply(listing -> listing.records().stream().findFirst());
    }

    /** Calls {@link TenantOwnership#drop} on a shard of the tenant. */
    CompletableFuture<?> drop(int shard, Tenant tenant) {
        return change(shard, DROP, tenant);
    }

    CompletableFuture<?> requireEmpty(int shard, Tenant tenant) {
        return change(shard, REQUIRE_EMPTY, tenant);
    }

    CompletableFuture<Map<TenantName, DeletionStage>> deletionStages(int shard) {
        return retry(shard, Call.of(STAGES)).thenApply(StageListing::byTenant);
    }

    CompletableFuture<?> advanceDeletion(int shard, Tenant tenant, DeletionStage stage) {
        return call(shard, Call.of(ADVANCE_DELETION, new StageRequest(text(tenant), stage.number())));
    }

    CompletableFuture<?> dropClosed(int shard, Tenant tenant, DeletionStage stage) {
        return call(shard, Call.of(DROP_CLOSED, new StageRequest(text(tenant), stage.number())));
    }

    CompletableFuture<?> restoreLeftover(int shard, Tenant tenant) {
        return change(shard, RESTORE_LEFTOVER, tenant);
    }

    CompletableFuture<?> restorePart(int shard, Tenant tenant) {
        return change(shard, RESTORE_PART, tenant);
    }

    CompletableFuture<?> repair(int shard, Tenant tenant) {
        return change(shard, REPAIR, tenant);
    }

    CompletableFuture<?> mergeRanges(int shard, Tenant tenant) {
        return change(shard, MERGE_RANGES, tenant);
    }

    /** Calls {@link TenantOwnership#reserveName} on a shard of the default tenant. */
    CompletableFuture<?> reserveName(int shard, Tenant tenant) {
        return change(shard, RESERVE_NAME, tenant);
    }

    /** Calls {@link TenantOwnership#releaseName} on a shard of the default tenant. */
    CompletableFuture<?> releaseName(int shard, Tenant tenant) {
        return change(shard, RELEASE_NAME, tenant);
    }

    private CompletableFuture<TenantListing> change(
            int shard, CommandType<RecordRequest, TenantListing> type, Tenant tenant) {
        return call(shard, Call.of(type, new RecordRequest(text(tenant))));
    }

    private static String text(Tenant tenant) {
        return JsonCodec.text(TenantListing.of(List.of(tenant)));
    }

    CompletableFuture<List<Tenant>> records(int shard) {
        return call(shard, Call.of(RECORDS)).thenApply(TenantListing::records);
    }

    CompletableFuture<TenantListing> statistics(int shard) {
        return call(shard, Call.of(STATISTICS));
    }

    private CompletableFuture<TenantListing> call(int shard, Call<TenantListing> request) {
        return retry(shard, request).thenApply(TenantListing::orThrow);
    }

    private <T> CompletableFuture<T> retry(int shard, Call<T> request) {
        var deadline = scheduler.nanoTime() + RETRIES_MAX.toNanos();
        return scheduler
                .retry(() -> shards.execute(shard, request), PAUSE, failure -> scheduler.nanoTime() - deadline < 0)
                .exceptionally(failure -> {
                    throw new ShardUnavailableException(
                            shard,
                            Objects.requireNonNullElse(
                                    FutureFailure.cause(failure).getMessage(), "its leader did not respond"));
                });
    }
}
