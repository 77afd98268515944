/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.layout;

import io.quorummq.control.protocol.SplitStep;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.NameRanges;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.store.Generation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The shards of a cluster, their replicas and their tenants. Nodes route by it, but a node's copy may be outdated, so only a
 * shard itself knows for certain which tenants it owns.
 *
 * @param revision increases with every change
 * @param dataShards the shards after shard 0, in the order of their numbers
 * @param tenants the home shard of each tenant; that of a tenant that is not listed is shard 0
 * @param ranges the names that have left their tenant's home, for the tenants that have such names
 * @param lastSplit the split that is running, or else the one that ended last
 */
public record Layout(
        long revision,
        List<DataShard> dataShards,
        Map<TenantName, Integer> tenants,
        Map<TenantName, NameRanges> ranges,
        Optional<ShardSplit> lastSplit,
        PlacementPolicy policy) {
    /** The layout of a cluster that has not stored one. */
    public static final Layout SINGLE_SHARD =
            new Layout(0, List.of(), Map.of(), Map.of(), Optional.empty(), PlacementPolicy.EVERY_NODE);

    /**
     * A shard other than shard 0.
     *
     * @param founders the nodes that form its Raft group, with their peer endpoints; other nodes join it later
     * @param initialHash the hash of the files with which it begins, if it results from a split
     * @param holders the labels of the nodes whose replicas vote, sorted. They follow the shard's Raft configuration
     * @param recovery its last recovery from the loss of its majority
     */
    public record DataShard(
            List<Member> founders,
            Optional<String> initialHash,
            List<String> holders,
            Optional<ReplicaMove> move,
            Optional<ShardRecovery> recovery) {
        public DataShard {
            founders = List.copyOf(founders);
            holders = holders.stream().sorted().toList();
        }

        DataShard(List<Member> founders, Optional<String> initialHash) {
            this(
                    founders,
                    initialHash,
                    founders.stream().map(Member::label).toList(),
                    Optional.empty(),
                    Optional.empty());
        }

        /** Returns the generation of the last recovery. A replica from before it must not be opened. */
        public Generation generation() {
            return recovery.map(ShardRecovery::generation).orElse(Generation.FIRST);
        }

        /** Returns the shard with no replica but that of a recovery. */
        public DataShard recovered(ShardRecovery decided) {
            return withRecovery(decided)
                    .withHolders(List.of(decided.founder().label()))
                    .withMove(Optional.empty());
        }

        DataShard withRecovery(ShardRecovery last) {
            return new DataShard(founders, initialHash, holders, move, Optional.of(last));
        }

        /**
         * Returns the move if it can be applied to the members. It was planned for the holders, and could be unsafe for
         * others, which a shard has if an earlier move was aborted too late.
         */
        public Optional<ReplicaMove> moveFor(List<Member> members) {
            var labels = members.stream().map(Member::label).sorted().toList();
            return move.filter(planned ->
                    labels.equals(holders) && planned.applyTo(members).isPresent());
        }

        public DataShard withHolders(List<String> nodes) {
            return new DataShard(founders, initialHash, nodes, move, recovery);
        }

        public DataShard withMove(Optional<ReplicaMove> next) {
            return new DataShard(founders, initialHash, holders, next, recovery);
        }
    }

    /** Copies the collections, and rejects too many shards and a tenant on an unknown shard. */
    public Layout {
        dataShards = List.copyOf(dataShards);
        tenants = Map.copyOf(tenants);
        ranges = Map.copyOf(ranges);
        var count = dataShards.size() + 1;
        if (count > ReplicationSettings.SHARDS_MAX) {
            throw new IllegalArgumentException(
                    "the cluster would have " + count + " shards; allowed: at most " + ReplicationSettings.SHARDS_MAX);
        }
        tenants.forEach((tenant, shard) -> requireShard(tenant, shard, count));
        ranges.forEach((tenant, moved) -> moved.parts().forEach(part -> requireShard(tenant, part.shard(), count)));
    }

    private static void requireShard(TenantName tenant, int shard, int count) {
        if (shard < 0 || shard >= count) {
            throw new IllegalArgumentException(
                    "the shard of tenant " + tenant + " is " + shard + "; allowed: 0 to " + (count - 1));
        }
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
        return changed.equals(policy)
                ? this
                : new Layout(revision + 1, dataShards, tenants, ranges, lastSplit, changed);
    }

    public Layout withDataShard(int number, UnaryOperator<DataShard> change) {
        var changed = new ArrayList<>(dataShards);
        changed.set(number - 1, change.apply(dataShard(number)));
        return changed.equals(dataShards)
                ? this
                : new Layout(revision + 1, changed, tenants, ranges, lastSplit, policy);
    }

    /** Returns the tenant's home shard. */
    public int shardOf(TenantName tenant) {
        return tenants.getOrDefault(tenant, 0);
    }

    /** Returns the shard that has a tenant-relative name. */
    public int shardOf(TenantName tenant, String name) {
        return rangesOf(tenant).shardOf(name, shardOf(tenant));
    }

    /** Returns the shard of the credential's target, or else its tenant's home. */
    public int shardServing(Credential login) {
        var target = login.target();
        return target == null ? shardOf(login.tenant()) : shardOf(target.tenant(), target.name());
    }

    /** Returns the shards that own a part of the tenant, including its home, in ascending order. */
    public Set<Integer> shardsOf(TenantName tenant) {
        return rangesOf(tenant).shards(shardOf(tenant));
    }

    public NameRanges rangesOf(TenantName tenant) {
        return ranges.getOrDefault(tenant, NameRanges.NONE);
    }

    /** Returns the shard with the given number, which must be at least 1. */
    public DataShard dataShard(int number) {
        return dataShards.get(number - 1);
    }

    /** Returns the tenants of which a data shard owns a part, sorted by name. Those of shard 0 are not listed. */
    public List<TenantName> tenantsOn(int shard) {
        return Stream.concat(tenants.keySet().stream(), ranges.keySet().stream())
                .distinct()
                .filter(tenant -> shard != 0 && shardsOf(tenant).contains(shard))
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
        return new Layout(revision + 1, more, tenants, ranges, lastSplit, policy);
    }

    /** Returns the split that has not ended yet, if there is one. It has reserved the number of its new shard. */
    public Optional<ShardSplit> runningSplit() {
        return lastSplit.filter(split -> !split.step().hasEnded());
    }

    /** Rejects a request that cannot be executed during a split. */
    public void requireNoRunningSplit() throws PeerRejectedException {
        var running = runningSplit();
        if (running.isPresent()) {
            throw new PeerRejectedException(running.get().subject() + " is being moved to shard "
                    + running.get().target() + ": try again when 'quorummq shard list' no longer shows that split");
        }
    }

    public Layout withSplit(ShardSplit split) {
        return new Layout(revision + 1, dataShards, tenants, ranges, Optional.of(split), policy);
    }

    /** Returns a layout in which the running split has created its shard and moved its tenant or range there. */
    public Layout withSplitDone(String hash) {
        var split = runningSplit()
                .filter(running -> running.target() == shardCount())
                .orElseThrow(() ->
                        new IllegalStateException("no split has reserved shard " + shardCount() + ": " + lastSplit));
        var grown = with(new DataShard(split.founders(), Optional.of(hash)));
        var tenant = split.tenant();
        return split.range()
                .map(range -> grown.withRanges(tenant, rangesOf(tenant).with(range, split.target())))
                .orElseGet(() -> grown.withTenant(tenant, split.target()))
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

    /** Returns a layout in which the given shard is the tenant's home, or this layout if it already is. */
    public Layout withTenant(TenantName tenant, int shard) {
        if (shardOf(tenant) == shard) {
            return this;
        }
        var changed = new HashMap<>(tenants);
        changed.compute(tenant, (name, before) -> shard == 0 ? null : shard);
        return new Layout(revision + 1, dataShards, changed, ranges, lastSplit, policy);
    }

    /** Returns a layout in which the tenant has the given ranges, or this layout if it already has. */
    public Layout withRanges(TenantName tenant, NameRanges moved) {
        if (rangesOf(tenant).equals(moved)) {
            return this;
        }
        var changed = new HashMap<>(ranges);
        changed.compute(tenant, (name, before) -> moved.isEmpty() ? null : moved);
        return new Layout(revision + 1, dataShards, tenants, changed, lastSplit, policy);
    }

    public Layout withoutTenant(TenantName tenant) {
        return withTenant(tenant, 0).withRanges(tenant, NameRanges.NONE);
    }
}
