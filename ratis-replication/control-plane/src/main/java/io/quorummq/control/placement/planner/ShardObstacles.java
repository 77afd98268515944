/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import io.quorummq.control.placement.planner.ReplicaView.Health;
import io.quorummq.control.placement.planner.TargetSelector.Verdict;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Explains to operators why shards keep their remaining needs in a state for which the planner has no more steps.
 * Shards with the same obstacle share one sentence.
 */
final class ShardObstacles {
    private final ClusterView cluster;
    private final TargetSelector selector;
    private final Map<Sentence, SortedSet<Integer>> shardsBySentence = new LinkedHashMap<>();

    private ShardObstacles(ClusterView cluster) {
        this.cluster = cluster;
        this.selector = new TargetSelector(cluster);
    }

    static List<String> sentences(ClusterView cluster) {
        var obstacles = new ShardObstacles(cluster);
        cluster.shards().forEach(obstacles::explainHealth);
        var needs = new NeedFinder(cluster);
        for (var purpose : Purpose.values()) {
            needs.find(purpose).forEach(obstacles::explain);
        }
        return obstacles.shardsBySentence.entrySet().stream()
                .map(entry -> entry.getKey().about(entry.getValue()))
                .toList();
    }

    private void explainHealth(ShardView shard) {
        if (!shard.hasLeader()) {
            add(
                    shard,
                    "There is no leader for ",
                    ", and members are never changed by force: bring a majority of the replicas back, or restore a"
                            + " backup.");
            return;
        }
        if (!shard.hasWorkingMajority()) {
            add(shard, "No replicas of ", " are moved until a majority of them is up to date.");
        }
        for (var replica : shard.replicas()) {
            var node = replica.node();
            if (replica.health() == Health.BEHIND && !node.isAway()) {
                add(shard, node.label() + " is not up to date in ", ", but is not replaced because it still responds.");
            } else if (node.isDead() && cluster.isHealingEnabled() && isRecentlySeenByLeader(replica)) {
                add(
                        shard,
                        node.label() + " does not respond to the leader of shard 0, but is not replaced in ",
                        ", whose leader has not confirmed the failure.");
            }
        }
    }

    private static boolean isRecentlySeenByLeader(ReplicaView replica) {
        return replica.health() == Health.BEHIND || replica.isUpToDate();
    }

    private void explain(Need need) {
        var shard = need.shard();
        var waitsForReplicas = need.purpose().isVoluntary() && !shard.isFullyUpToDate();
        if (!shard.hasLeader() || !shard.hasWorkingMajority() || waitsForReplicas) {
            return; // The health of the shard or of its nodes has its own sentence.
        }
        if (need.purpose() == Purpose.BALANCE) {
            explainImbalance(need);
        } else if (shard.isSplitting()) {
            addSplit(shard);
        } else if (need.purpose() == Purpose.HEAL && cluster.hasWideOutage()) {
            add(shard, "No replicas of ", " are rebuilt while more than a third of the nodes with replicas are away.");
        } else if (need.needsTarget()) {
            add(shard, failedAction(need), " because " + lackOfTargets(need) + ".");
        }
    }

    /** An imbalance that the zones require is not an obstacle. */
    private void explainImbalance(Need need) {
        var shard = need.shard();
        for (var node : cluster.stayingNodes()) {
            var verdict = selector.assess(need, node);
            if (verdict == Verdict.SUITABLE && shard.isSplitting()) {
                addSplit(shard);
            } else if (verdict == Verdict.SUITABLE) {
                add(shard, "The replicas of ", " are not balanced while a node is away that is expected to return.");
            } else if (!node.isDead()) {
                describe(node, verdict)
                        .ifPresent(cause -> add(
                                shard,
                                "The replicas of ",
                                " are not balanced onto " + node.label() + " because " + cause + "."));
            }
        }
    }

    private void addSplit(ShardView shard) {
        add(shard, "No replicas of ", " are moved until the running split has finished.");
    }

    private static String failedAction(Need need) {
        return switch (need.purpose()) {
            case REPLACE_LOST -> "The lost data of " + need.source().label() + " cannot be rebuilt for ";
            case HEAL -> "The dead node " + need.source().label() + " cannot be replaced in ";
            case ADD_COPY -> "No copy can be added to ";
            case DRAIN -> need.source().label() + " cannot be drained of ";
            case REMOVE_SURPLUS, SPREAD_ZONES, BALANCE -> "The zones cannot be used evenly by ";
        };
    }

    private String lackOfTargets(Need need) {
        var causes = new ArrayList<String>();
        var isLimitedByZones = false;
        for (var node : cluster.stayingNodes()) {
            var verdict = selector.assess(need, node);
            isLimitedByZones |= verdict == Verdict.WRONG_ZONE;
            describe(node, verdict).ifPresent(causes::add);
        }
        var lack = isLimitedByZones ? "no node in another zone can take a copy" : "no other node can take a copy";
        if (!causes.isEmpty()) {
            return lack + ": " + Phrases.enumeration(causes);
        }
        if (need.purpose() == Purpose.DRAIN) {
            return "too few working copies would remain and " + lack + ": add a node or cancel the drain";
        }
        return lack + (need.purpose() == Purpose.HEAL ? ": restart it, replace it or add a node" : ": add a node");
    }

    private Optional<String> describe(NodeView node, Verdict verdict) {
        var label = node.label();
        return switch (verdict) {
            case SUITABLE, NO_IMPROVEMENT, WRONG_ZONE -> Optional.empty();
            case AWAY -> Optional.of(label + " does not respond");
            case ABOVE_DISK_LIMIT ->
                Optional.of("the disk of " + label + " would be more than "
                        + cluster.limits().diskPercentMax() + "% full");
            case NO_DISK_SPACE -> Optional.of(label + " has too little disk space");
            case NO_HEAP -> Optional.of(label + " has too little heap for another replica");
            case RECENTLY_FAILED -> Optional.of("a move to " + label + " was aborted recently");
        };
    }

    private void add(ShardView shard, String beforeShards, String afterShards) {
        shardsBySentence
                .computeIfAbsent(new Sentence(beforeShards, afterShards), sentence -> new TreeSet<>())
                .add(shard.number());
    }

    /** A sentence with a gap for a list of shards. */
    private record Sentence(String beforeShards, String afterShards) {
        String about(SortedSet<Integer> shards) {
            var numbers = shards.stream().map(String::valueOf).toList();
            return beforeShards
                    + (numbers.size() == 1 ? "shard " : "shards ")
                    + Phrases.enumeration(numbers)
                    + afterShards;
        }
    }
}
