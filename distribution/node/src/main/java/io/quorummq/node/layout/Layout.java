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
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The shards of a cluster, their replicas and their tenants. Nodes route by it, but a node's copy may be outdated, so only a
 * shard itself knows for certain which tenants it owns.
 *
 * @param revision increases with every change
 * @param dataShards the shards after shard 0, in the order of their numbers
 * @param tenants the shard of each tenant; a tenant that is not listed is on shard 0
 * @param lastSplit the split that is running, or else the one that ended last
 */
public record Layout(
        long revision,
        List<DataShard> dataShards,
        Map<TenantName, Integer> tenants,
        Optional<ShardSplit> lastSplit,
        PlacementPolicy policy) {
    /** The layout of a cluster that has not stored one. */
    public static final Layout SINGLE_SHARD =
            new Layout(0, List.of(), Map.of(), Optional.empty(), PlacementPolicy.EVERY_NODE);

    /**
     * A shard other than shard 0.
     *
     * @param founders the nodes that form its Raft group, with their peer endpoints; other nodes join it later
     * @param initialHash the hash of the files with which it begins, if it results from a split
     * @param holders the labels of the nodes whose replicas vote, sorted. They follow the shard's Raft configuration
     */
    public record DataShard(
            List<Member> founders, Optional<String> initialHash, List<String> holders, Optional<ReplicaMove> move) {
        public DataShard {
            founders = List.copyOf(founders);
            holders = holders.stream().sorted().toList();
        }

        DataShard(List<Member> founders, Optional<String> initialHash) {
            this(founders, initialHash, founders.stream().map(Member::label).toList(), Optional.empty());
        }

        public DataShard withHolders(List<String> nodes) {
            return new DataShard(founders, initialHash, nodes, move);
        }

        public DataShard withMove(Optional<ReplicaMove> next) {
            return new DataShard(founders, initialHash, holders, next);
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

    /** Returns the moves that have begun, in the order of their shards. */
    public List<ReplicaMove> moves() {
        return dataShards.stream().flatMap(shard -> shard.move().stream()).toList();
    }

    /** Returns the number of data shards of which a node has a replica or is getting one. */
    public int replicaCountOn(String node) {
        return (int) dataShards.stream()
                .filter(shard -> shard.holders().contains(node)
                        || shard.move()
                                .flatMap(ReplicaMove::to)
                                .map(Member::label)
                                .equals(Optional.of(node)))
                .count();
    }

    public Layout withPolicy(UnaryOperator<PlacementPolicy> change) {
        var changed = change.apply(policy);
        return changed.equals(policy) ? this : new Layout(revision + 1, dataShards, tenants, lastSplit, changed);
    }

    public Layout withDataShard(int number, UnaryOperator<DataShard> change) {
        var changed = new ArrayList<>(dataShards);
        changed.set(number - 1, change.apply(dataShard(number)));
        return changed.equals(dataShards) ? this : new Layout(revision + 1, changed, tenants, lastSplit, policy);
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
        return new Layout(revision + 1, more, tenants, lastSplit, policy);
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
        return new Layout(revision + 1, dataShards, tenants, Optional.of(split), policy);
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

    /** Returns a layout with at least the given number of shards. The new ones go to the nodes in turn. */
    public Layout withShardCount(int count, List<Member> nodes) {
        if (shardCount() >= count) {
            return this;
        }
        var copies = policy.copiesOn(nodes.size());
        var first = dataShards.size() * copies;
        var founders = IntStream.range(first, first + copies)
                .mapToObj(turn -> nodes.get(turn % nodes.size()))
                .toList();
        return withShard(founders).withShardCount(count, nodes);
    }

    /** Returns a layout in which the tenant is on the given shard, or this layout if it already is. */
    public Layout withTenant(TenantName tenant, int shard) {
        if (shardOf(tenant) == shard) {
            return this;
        }
        var changed = new HashMap<>(tenants);
        changed.compute(tenant, (name, before) -> shard == 0 ? null : shard);
        return new Layout(revision + 1, dataShards, changed, lastSplit, policy);
    }

    public Layout withoutTenant(TenantName tenant) {
        return withTenant(tenant, 0);
    }
}
