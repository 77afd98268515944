/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import io.quorummq.core.Precondition;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The operations on tenants that concern the whole cluster. They run on the leader of shard 0. No method blocks, and a
 * stage that completes normally means that the effect is durable on every shard involved.
 */
public interface TenantDirectory {
    int shardCount();

    /**
     * Creates a tenant. Fails as {@link Tenants#create} does.
     *
     * @param shard the owner, which must exist; by default a shard with the fewest tenants
     */
    CompletionStage<Void> create(Tenant tenant, OptionalInt shard);

    /** Deletes a tenant. Fails as {@link Tenants#delete} does. */
    CompletionStage<Void> delete(TenantName name, Precondition precondition);

    /** Returns the statistics of all tenants, ordered by name. Fails with 6000/10050 if a shard is unavailable. */
    CompletionStage<List<Tenants.TenantStatistics>> statistics();

    /** Works like {@link #statistics()}, but returns at most the given tenant and needs only its shard. */
    CompletionStage<List<Tenants.TenantStatistics>> statistics(TenantName name);

    /** Works like {@link #statistics()}, but leaves out the usage on the shards that are unavailable. */
    default CompletionStage<PartialStatistics> partialStatistics() {
        return statistics().thenApply(all -> new PartialStatistics(all, List.of()));
    }

    /** The statistics of all tenants. Those whose home is unavailable have no usage, and their limits are unknown. */
    record PartialStatistics(List<Tenants.TenantStatistics> tenants, List<Integer> unavailableShards) {}

    /** Returns the directory of a cluster that has only the shard with these tenants. */
    static TenantDirectory ofSingleShard(Tenants tenants) {
        return new TenantDirectory() {
            @Override
            public int shardCount() {
                return 1;
            }

            @Override
            public CompletionStage<Void> create(Tenant tenant, OptionalInt shard) {
                return tenants.create(tenant);
            }

            @Override
            public CompletionStage<Void> delete(TenantName name, Precondition precondition) {
                return tenants.delete(name, precondition);
            }

            @Override
            public CompletionStage<List<Tenants.TenantStatistics>> statistics() {
                return CompletableFuture.completedStage(tenants.statistics(any -> true));
            }

            @Override
            public CompletionStage<List<Tenants.TenantStatistics>> statistics(TenantName name) {
                return CompletableFuture.completedStage(tenants.statistics(name::equals));
            }
        };
    }
}
