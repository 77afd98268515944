/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.quorummq.core.queue.Broker;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * The live view of a node's brokers, one for each shard that the node leads.
 *
 * @param shardCount supplies the number of shards in the cluster
 * @param shardOf returns the number of the shard on which a tenant lives
 * @param brokerOf returns the broker of a shard, or empty unless this node is the leader of that shard
 */
public record ShardBrokers(
        IntSupplier shardCount, ToIntFunction<TenantName> shardOf, IntFunction<Optional<Broker>> brokerOf) {
    /** Returns the view of one tenant, which sees a single shard unless its names are on several. */
    ShardBrokers seenBy(TenantName tenant) {
        return new ShardBrokers(() -> hasRanges(tenant) ? shardCount.getAsInt() : 1, shardOf, shard -> {
            if (!hasRanges(tenant)) {
                return brokerOf.apply(shardOf.applyAsInt(tenant));
            }
            return shardsKnownTo(shard, tenant).contains(shard) ? brokerOf.apply(shard) : Optional.empty();
        });
    }

    private boolean hasRanges(TenantName tenant) {
        var count = shardCount.getAsInt();
        return count > 1
                && IntStream.range(0, count)
                        .anyMatch(shard -> shardsKnownTo(shard, tenant).size() > 1);
    }

    private Set<Integer> shardsKnownTo(int shard, TenantName tenant) {
        return brokerOf.apply(shard)
                .flatMap(Broker::tenants)
                .flatMap(tenants -> tenants.ownership().find(tenant))
                .map(Tenant::shards)
                .orElse(Set.of());
    }
}
