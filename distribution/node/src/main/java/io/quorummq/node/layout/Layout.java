/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.layout;

import io.quorummq.cluster.SplitStep;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerRejectedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The shards of a cluster and the tenants on them. Nodes route by it, but a node's copy may be outdated, so only a
 * shard itself knows for certain which tenants it owns.
 *
 * @param revision increases with every change
 * @param dataShards the shards after shard 0, in the order of their numbers
 * @param tenants the shard of each tenant; a tenant that is not listed is on shard 0
 * @param lastSplit the split that is running, or else the one that ended last
 */
public record Layout(
        long revision, List<DataShard> dataShards, Map<TenantName, Integer> tenants, Optional<ShardSplit> lastSplit) {
    /** The layout of a cluster that has never had a second shard. It is not stored. */
    public static final Layout SINGLE_SHARD = new Layout(0, List.of(), Map.of(), Optional.empty());

    /**
     * A shard other than shard 0.
     *
     * @param founders the nodes that form its Raft group, with their peer endpoints; other nodes join it later
     * @param initialHash the hash of the files with which it begins, if it results from a split
     */
    public record DataShard(List<Member> founders, Optional<String> initialHash) {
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
        if (runningSplit().isPresent()) {
            throw new IllegalStateException("cannot add a shard while the split '"
                    + runningSplit().get().text() + "' is running");
        }
        return with(new DataShard(founders, Optional.empty()));
    }

    private Layout with(DataShard added) {
        var more = new ArrayList<>(dataShards);
        more.add(added);
        return new Layout(revision + 1, more, tenants, lastSplit);
    }

    /** Returns the split that has not ended yet, if there is one. It has reserved the number of its new shard. */
    public Optional<ShardSplit> runningSplit() {
        return lastSplit.filter(split -> !split.step().hasEnded());
    }

    /** Rejects a request that cannot be executed during a split. */
    public void requireNoRunningSplit() throws PeerRejectedException {
        var running = runningSplit();
        if (running.isPresent()) {
            throw new PeerRejectedException("tenant " + running.get().tenant() + " is being moved to shard "
                    + running.get().target() + ": try again when 'quorummq shard list' no longer shows that split");
        }
    }

    public Layout withSplit(ShardSplit split) {
        return new Layout(revision + 1, dataShards, tenants, Optional.of(split));
    }

    /** Returns a layout in which the running split has created its shard and moved its tenant there. */
    public Layout withSplitDone(String hash) {
        var split = runningSplit()
                .filter(running -> running.target() == shardCount())
                .orElseThrow(() ->
                        new IllegalStateException("no split has reserved shard " + shardCount() + ": " + lastSplit));
        return with(new DataShard(split.founders(), Optional.of(hash)))
                .withTenant(split.tenant(), split.target())
                .withSplit(split.at(SplitStep.DONE));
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
        return new Layout(revision + 1, dataShards, changed, lastSplit);
    }

    public Layout withoutTenant(TenantName tenant) {
        return withTenant(tenant, 0);
    }
}
