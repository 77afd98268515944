/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.layout;

import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.identity.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The shards of a cluster and the tenants on them. Nodes route by it, but a node's copy may be outdated, so only a
 * shard itself knows for certain which tenants it owns.
 *
 * @param revision increases with every change
 * @param dataShards the shards after shard 0, in the order of their numbers
 * @param tenants the shard of each tenant; a tenant that is not listed is on shard 0
 */
public record Layout(long revision, List<DataShard> dataShards, Map<TenantName, Integer> tenants) {
    /** The layout of a cluster that has never had a second shard. It is not stored. */
    public static final Layout SINGLE_SHARD = new Layout(0, List.of(), Map.of());

    /**
     * A shard other than shard 0.
     *
     * @param founders the nodes that form its Raft group, with their peer endpoints; other nodes join it later
     */
    public record DataShard(List<Member> founders) {
        public DataShard {
            founders = List.copyOf(founders);
        }
    }

    /** Copies the collections, and rejects too many shards and a tenant on an unknown shard. */
    public Layout {
        dataShards = List.copyOf(dataShards);
        tenants = Map.copyOf(tenants);
        var count = dataShards.size() + 1;
        if (count > ReplicationSettings.SHARDS_MAX) {
            throw new IllegalArgumentException(
                    "the cluster would have " + count + " shards; allowed: at most " + ReplicationSettings.SHARDS_MAX);
        }
        tenants.forEach((tenant, shard) -> {
            if (shard < 0 || shard >= count) {
                throw new IllegalArgumentException(
                        "the shard of tenant " + tenant + " is " + shard + "; allowed: 0 to " + (count - 1));
            }
        });
    }

    public int shardCount() {
        return dataShards.size() + 1;
    }

    public int shardOf(TenantName tenant) {
        return tenants.getOrDefault(tenant, 0);
    }

    /** Returns the shard with the given number, which must be at least 1. */
    public DataShard dataShard(int number) {
        return dataShards.get(number - 1);
    }

    /** Returns the listed tenants of a shard, sorted by name. */
    public List<TenantName> tenantsOn(int shard) {
        return tenants.keySet().stream()
                .filter(tenant -> shardOf(tenant) == shard)
                .sorted(Comparator.comparing(TenantName::value))
                .toList();
    }

    /** Returns a layout with one more shard, whose number is the current {@link #shardCount}. */
    public Layout withShard(List<Member> founders) {
        var more = new ArrayList<>(dataShards);
        more.add(new DataShard(founders));
        return new Layout(revision + 1, more, tenants);
    }

    /** Returns a layout with at least the given number of shards. */
    public Layout withShardCount(int count, List<Member> founders) {
        return shardCount() >= count ? this : withShard(founders).withShardCount(count, founders);
    }

    /** Returns a layout in which the tenant is on the given shard, or this layout if it already is. */
    public Layout withTenant(TenantName tenant, int shard) {
        if (shardOf(tenant) == shard) {
            return this;
        }
        var changed = new HashMap<>(tenants);
        changed.compute(tenant, (name, before) -> shard == 0 ? null : shard);
        return new Layout(revision + 1, dataShards, changed);
    }

    public Layout withoutTenant(TenantName tenant) {
        return withTenant(tenant, 0);
    }
}
