/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import io.quorummq.control.placement.planner.ClusterState;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.limit.ResourceLimits;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Predicts the limits of the shards, which shrink as more replicas share a node's heap. Replicas and leaders move, so
 * every shard is assumed to get the smallest share that any node has.
 *
 * @param limits returns the limits of an engine with the given number of bytes
 */
record HeapShares(ClusterLoad cluster, LongFunction<ResourceLimits> limits) {
    private static final long GIGABYTE = 1L << 30;

    /** Returns false if {@code broker.xml} sets the queue limit. */
    boolean limitQueues() {
        return limits.apply(GIGABYTE).max(ResourceLimit.QUEUES)
                != limits.apply(2 * GIGABYTE).max(ResourceLimit.QUEUES);
    }

    ResourceLimits now() {
        return with(0, List.of());
    }

    ResourceLimits afterSplitOf(int source) {
        return with(1, cluster.foundersFor(source));
    }

    private ResourceLimits with(int newShards, List<String> founders) {
        return limits.apply(cluster.usableNodes().stream()
                .mapToLong(node ->
                        cluster.reportOf(node.label()).heapBytes() / (1 + dataReplicasOn(node, newShards, founders)))
                .min()
                .orElse(GIGABYTE));
    }

    /** Returns the nodes whose heap is too small for the replicas that they would have after the split. */
    List<String> nodesTooSmallToSplit(int source) {
        var founders = cluster.foundersFor(source);
        return cluster.usableNodes().stream()
                .filter(node -> dataReplicasOn(node, 1, founders) > node.replicasMax())
                .map(ClusterState.Node::label)
                .toList();
    }

    /** Returns whether a split of the source can be followed by one of shard 0 that shrinks no share any further. */
    boolean isSecondSplitFree(int source) {
        return source == 0 && evenShare(2) == evenShare(1);
    }

    /** A node divides its heap by its even share of the replicas, even before it has them. */
    private long dataReplicasOn(ClusterState.Node node, int newShards, List<String> founders) {
        var held = cluster.placement().shards().stream()
                .filter(shard -> cluster.holdersOf(shard.number()).contains(node.label()))
                .count();
        return Math.max(evenShare(newShards), founders.contains(node.label()) ? held + 1 : held);
    }

    private int evenShare(int newShards) {
        var placement = cluster.placement();
        var nodes = placement.nodes().size();
        return Math.ceilDiv((placement.shards().size() + newShards) * Math.min(placement.copies(), nodes), nodes);
    }
}
