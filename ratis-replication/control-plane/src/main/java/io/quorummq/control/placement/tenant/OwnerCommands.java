/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.tenant;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.TenantListing;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.ShardCommands;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.CmqException;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantOwnership;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.core.thread.FutureFailure;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * The commands with which shard 0's leader reaches the {@link TenantOwnership} of a data shard. All of them are
 * idempotent, so they are retried for a while after any failure. They then fail with {@link ShardUnavailableException}.
 */
final class OwnerCommands {
    private static final String ADOPT = "tenant-adopt";
    private static final String DROP = "tenant-drop";
    private static final String REQUIRE_EMPTY = "tenant-require-empty";
    private static final String MERGE_RANGES = "tenant-merge-ranges";
    private static final String RESERVE_NAME = "tenant-reserve-name";
    private static final String RELEASE_NAME = "tenant-release-name";
    private static final String RECORDS = "tenant-records";
    private static final String STATISTICS = "tenant-statistics";
    private static final String RECORD = "record";

    /** How long a command is retried, which covers a normal failover. */
    private static final Duration RETRIES_MAX = Duration.ofSeconds(4);

    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Shards shards;

    OwnerCommands(Shards shards) {
        this.shards = shards;
    }

    /** Registers the handlers on a replica of a data shard. */
    static void register(ShardCommands commands) {
        commands.onLeader(
                ADOPT,
                (request, leader) -> respond(tenants(leader)
                        .ownership()
                        .adopt(recordIn(request))
                        .thenApply(known -> TenantListing.of(known.stream().toList()))));
        register(commands, DROP, TenantOwnership::drop);
        register(commands, REQUIRE_EMPTY, TenantOwnership::requireEmpty);
        register(commands, MERGE_RANGES, TenantOwnership::mergeRanges);
        register(commands, RESERVE_NAME, TenantOwnership::reserveName);
        register(commands, RELEASE_NAME, TenantOwnership::releaseName);
        commands.onLeader(
                RECORDS,
                (request, leader) -> CompletableFuture.completedFuture(
                        TenantListing.of(tenants(leader).ownership().records()).bytes()));
        registerStatistics(commands);
    }

    /** Registers the only handler that shard 0 has too. */
    static void registerStatistics(ShardCommands commands) {
        commands.onLeader(
                STATISTICS,
                (request, leader) -> CompletableFuture.completedFuture(
                        statisticsOf(tenants(leader)).bytes()));
    }

    private static void register(
            ShardCommands commands, String command, BiFunction<TenantOwnership, Tenant, CompletionStage<Void>> change) {
        commands.onLeader(
                command,
                (request, leader) -> respond(change.apply(tenants(leader).ownership(), recordIn(request))
                        .thenApply(done -> TenantListing.of(List.of()))));
    }

    static Tenants tenants(LeaderContext leader) {
        return leader.broker().broker().tenants().orElseThrow();
    }

    /** Reads the records last, so that a tenant that is missing from the statistics has a record of where it went. */
    static TenantListing statisticsOf(Tenants tenants) {
        var statistics = tenants.statistics(any -> true);
        return new TenantListing(tenants.ownership().records(), statistics);
    }

    private static Tenant recordIn(ClusterRequest request) {
        return TenantListing.parse(request.argument(RECORD).getBytes(UTF_8)).records().stream()
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(request + " has no tenant record"));
    }

    private static CompletableFuture<byte[]> respond(CompletionStage<TenantListing> result) {
        return result.thenApply(TenantListing::bytes).toCompletableFuture().exceptionally(failure -> {
            if (FutureFailure.cause(failure) instanceof CmqException rejection) {
                return TenantListing.rejection(rejection);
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

    private CompletableFuture<TenantListing> change(int shard, String command, Tenant tenant) {
        var record = new String(TenantListing.of(List.of(tenant)).bytes(), UTF_8);
        return call(shard, ClusterRequest.of(command).with(RECORD, record));
    }

    CompletableFuture<List<Tenant>> records(int shard) {
        return call(shard, ClusterRequest.of(RECORDS)).thenApply(TenantListing::records);
    }

    CompletableFuture<TenantListing> statistics(int shard) {
        return call(shard, ClusterRequest.of(STATISTICS));
    }

    private CompletableFuture<TenantListing> call(int shard, ClusterRequest request) {
        return attempt(shard, request, System.nanoTime() + RETRIES_MAX.toNanos())
                .thenApply(TenantListing::parse);
    }

    private CompletableFuture<byte[]> attempt(int shard, ClusterRequest request, long deadlineNanos) {
        return shards.execute(shard, request)
                .orTimeout(ATTEMPT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> {
                    if (System.nanoTime() - deadlineNanos >= 0) {
                        throw new ShardUnavailableException(
                                shard,
                                Objects.requireNonNullElse(
                                        FutureFailure.cause(failure).getMessage(), "its leader did not respond"));
                    }
                    return new CompletableFuture<ClusterRequest>()
                            .completeOnTimeout(request, PAUSE.toMillis(), TimeUnit.MILLISECONDS)
                            .thenCompose(again -> attempt(shard, again, deadlineNanos));
                });
    }
}
