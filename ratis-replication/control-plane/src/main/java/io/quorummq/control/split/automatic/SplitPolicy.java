/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import io.quorummq.control.placement.planner.ClusterState;
import io.quorummq.control.protocol.LoadReport.ShardLoad;
import io.quorummq.control.protocol.SplitProposal;
import io.quorummq.control.split.automatic.SplitNeed.Cause;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.limit.ResourceLimits;
import io.quorummq.replication.AutoSplitSettings;
import io.quorummq.replication.ReplicationSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Decides which shard to split next. All methods are pure: the same input always gives the same result. Shards are
 * never merged, so a split must be both safe and useful.
 *
 * @param movesLeaders false if the operator places the leaders
 * @param limits returns the limits of an engine with the given number of bytes
 */
record SplitPolicy(AutoSplitSettings settings, boolean movesLeaders, LongFunction<ResourceLimits> limits) {
    /** A shard is near its queue limit from this percentage on. */
    private static final int NEAR_LIMIT_PERCENT = 80;

    /** A split that shrinks the limits gives more room only if no shard is fuller than this afterwards. */
    private static final int ROOMY_PERCENT = 70;

    /** No split shrinks a limit so far that a shard uses more than this percentage of it. */
    private static final int SAFE_PERCENT = 90;

    /** A node that handles fewer messages per second is busy with something that a split does not divide. */
    private static final long RATE_MIN = 100;

    /** The smallest part of a node's messages that is worth a failover. */
    private static final int RELIEF_PERCENT_MIN = 10;

    private static final String MORE_HEAP = "; increase -Xmx in QUORUMMQ_JAVA_OPTS";

    /** Returns the shards that have reached a threshold, most urgent first. */
    List<SplitNeed> needs(ClusterLoad cluster) {
        var heap = new HeapShares(cluster, limits);
        var needs = new ArrayList<SplitNeed>();
        cluster.reports().forEach((node, report) -> {
            report.shards()
                    .forEach(shard -> queueNeed(cluster, shard, node, heap).ifPresent(needs::add));
            loadNeed(cluster, node).ifPresent(needs::add);
            report.shards().forEach(shard -> sizeNeed(cluster, shard, node).ifPresent(needs::add));
        });
        needs.sort(Comparator.comparing(SplitNeed::cause)
                .thenComparingLong(need -> -need.shard().queues())
                .thenComparingInt(need -> need.shard().shard()));
        return needs;
    }

    /** The number of queues alone is worth a shard only while a node has none to lead. */
    private Optional<SplitNeed> queueNeed(ClusterLoad cluster, ShardLoad shard, String leader, HeapShares heap) {
        var nodes = cluster.placement().nodes().stream()
                .filter(node -> !node.isDraining())
                .count();
        if (settings.queues() == 0 || nodes == 1) {
            return Optional.empty();
        }
        var count = "it has " + shard.queues() + " queues";
        if (shard.queues() >= settings.queues() && cluster.shardCount() < nodes) {
            return Optional.of(
                    new SplitNeed(shard, leader, Cause.QUEUE_COUNT, count + "; split-queues is " + settings.queues()));
        }
        // An engine keeps the limit with which it has started.
        var max = Math.min(shard.queuesMax(), heap.now().max(ResourceLimit.QUEUES));
        return heap.limitQueues() && 100 * shard.queues() >= NEAR_LIMIT_PERCENT * max
                ? Optional.of(new SplitNeed(shard, leader, Cause.QUEUE_LIMIT, count + "; its heap allows " + max))
                : Optional.empty();
    }

    /** A split puts no less on any disk while every node has every shard. */
    private Optional<SplitNeed> sizeNeed(ClusterLoad cluster, ShardLoad shard, String leader) {
        var hasSpareNodes = cluster.usableNodes().size() > cluster.placement().copies();
        if (!hasSpareNodes || settings.bytes() <= 0 || shard.bytes() < settings.bytes()) {
            return Optional.empty();
        }
        var reason = "it stores " + shard.bytes() + " bytes; split-bytes is " + settings.bytes();
        return Optional.of(new SplitNeed(shard, leader, Cause.SIZE, reason));
    }

    private static Optional<SplitNeed> loadNeed(ClusterLoad cluster, String node) {
        var report = cluster.reportOf(node);
        if (!cluster.busyNodes().contains(node)
                || report.rate() < RATE_MIN
                || cluster.idleNodes().stream().allMatch(node::equals)) {
            return Optional.empty();
        }
        return Optional.of(new SplitNeed(
                Collections.max(report.shards(), Comparator.comparingLong(ShardLoad::rate)),
                node,
                Cause.LOAD,
                node + " stays busy at " + report.busyPercent() + "% of its processors while other nodes are idle"));
    }

    /**
     * Returns the step for the most urgent need that has one.
     *
     * @param proposals returns what the leader of a shard proposes for a need
     */
    SplitDecision decide(ClusterLoad cluster, Function<SplitNeed, SplitProposal> proposals) {
        var disturbance = cluster.disturbance();
        var decisions = needs(cluster).stream()
                .map(need -> disturbance.isPresent()
                        ? SplitDecision.blocked(need, "nothing is split while " + disturbance.get())
                        : decide(cluster, need, proposals.apply(need)))
                .toList();
        return new SplitDecision(
                decisions.stream().flatMap(one -> one.step().stream()).findFirst(),
                decisions.stream().flatMap(one -> one.obstacles().stream()).toList());
    }

    private SplitDecision decide(ClusterLoad cluster, SplitNeed need, SplitProposal part) {
        var isLoad = need.cause() == Cause.LOAD;
        if (isLoad && !movesLeaders) {
            return SplitDecision.blocked(
                    need, "leader-balance-seconds is 0, so no load would move; split it and place the leaders by hand");
        }
        var transfer = isLoad ? transfer(cluster, need) : Optional.<SplitDecision>empty();
        if (transfer.isPresent()) {
            return transfer.get();
        }
        if (cluster.shardCount() >= ReplicationSettings.SHARDS_MAX) {
            return SplitDecision.blocked(
                    need, "the cluster has the maximum of " + ReplicationSettings.SHARDS_MAX + " shards");
        }
        var obstacle = Optional.ofNullable(part.obstacle());
        // The administrator is asked for an approval only if the split would then follow.
        return obstacle.filter(any -> !part.needsApproval())
                .or(() -> heapObstacle(cluster, need, part))
                .or(() -> isLoad ? loadObstacle(cluster, need, part) : Optional.empty())
                .or(() -> obstacle)
                .map(reason -> SplitDecision.blocked(need, reason))
                .orElseGet(() -> SplitDecision.of(new SplitDecision.Split(need, part)));
    }

    /** Returns a decision if moving a leader relieves the node, which is also what follows a split for load. */
    private static Optional<SplitDecision> transfer(ClusterLoad cluster, SplitNeed need) {
        var report = cluster.reportOf(need.leader());
        return report.shards().stream()
                .filter(shard -> 2 * shard.rate() <= report.rate())
                .sorted(Comparator.comparingLong(ShardLoad::rate).reversed())
                .flatMap(shard -> reliever(cluster, need, cluster.holdersOf(shard.shard()), shard.rate()).stream()
                        .map(node -> transfer(cluster, need, shard.shard(), node)))
                .findFirst();
    }

    /** The leader balancer counts shards, and would undo a transfer that makes the counts more uneven. */
    private static SplitDecision transfer(ClusterLoad cluster, SplitNeed need, int shard, String node) {
        return ledBy(cluster, node) < ledBy(cluster, need.leader())
                ? SplitDecision.of(new SplitDecision.Transfer(need, shard, node))
                : SplitDecision.blocked(
                        need,
                        "exchanging leaders is enough; run 'quorummq cluster transfer " + node + " --shard " + shard
                                + "', and transfer a quiet shard from " + node + " to " + need.leader());
    }

    private static Optional<String> loadObstacle(ClusterLoad cluster, SplitNeed need, SplitProposal part) {
        var smaller = Math.min(part.rate(), need.shard().rate() - part.rate());
        var canRelieve = reliever(
                        cluster, need, cluster.foundersFor(need.shard().shard()), smaller)
                .filter(node -> ledBy(cluster, node) <= ledBy(cluster, need.leader()))
                .isPresent();
        return canRelieve
                ? Optional.empty()
                : Optional.of("no idle node could take enough of the load; add nodes or give them more processors");
    }

    /** Returns an idle node that can take a useful part of the load and still be less busy than the leader is now. */
    private static Optional<String> reliever(ClusterLoad cluster, SplitNeed need, List<String> holders, long rate) {
        var busy = cluster.reportOf(need.leader());
        if (100 * rate < RELIEF_PERCENT_MIN * busy.rate()) {
            return Optional.empty();
        }
        var addedPercent = busy.busyPercent() * rate / busy.rate();
        return cluster.usableNodes().stream()
                .map(ClusterState.Node::label)
                .filter(node -> holders.contains(node) && cluster.idleNodes().contains(node))
                .filter(node -> 100 - cluster.reportOf(node).sparePercent() + addedPercent < busy.busyPercent())
                .min(Comparator.comparingInt((String node) -> ledBy(cluster, node))
                        .thenComparingLong(node -> -cluster.reportOf(node).sparePercent()));
    }

    private static int ledBy(ClusterLoad cluster, String node) {
        return cluster.reportOf(node).shards().size();
    }

    private Optional<String> heapObstacle(ClusterLoad cluster, SplitNeed need, SplitProposal part) {
        var heap = new HeapShares(cluster, limits);
        var source = need.shard().shard();
        var tooSmall = heap.nodesTooSmallToSplit(source);
        if (!tooSmall.isEmpty()) {
            return Optional.of(
                    "the heap of " + String.join(", ", tooSmall) + " is too small for another shard" + MORE_HEAP);
        }
        var queues = cluster.shards().stream()
                .mapToLong(shard -> shard.shard() == source
                        ? Math.max(part.queues(), shard.queues() - part.queues())
                        : shard.queues())
                .max()
                .orElse(0);
        // All connections of the source may end up on one side.
        var connections = cluster.shards().stream()
                .mapToLong(ShardLoad::connections)
                .max()
                .orElse(0);
        var mustGiveRoom = need.cause() == Cause.QUEUE_LIMIT && !heap.isSecondSplitFree(source);
        return shortage(heap, source, ResourceLimit.QUEUES, queues, mustGiveRoom ? ROOMY_PERCENT : SAFE_PERCENT)
                .or(() -> shortage(heap, source, ResourceLimit.CONNECTIONS, connections, SAFE_PERCENT));
    }

    private static Optional<String> shortage(HeapShares heap, int source, ResourceLimit limit, long used, int percent) {
        var max = heap.afterSplitOf(source).max(limit);
        return max < heap.now().max(limit) && 100 * used > percent * max
                ? Optional.of("with one more shard, the heap would allow " + limit.key() + "=" + max
                        + ", of which a shard would use " + used + MORE_HEAP)
                : Optional.empty();
    }
}
