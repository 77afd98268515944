/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import io.quorummq.control.placement.planner.ClusterState.DataShard;
import io.quorummq.control.placement.planner.ClusterState.Limits;
import io.quorummq.control.placement.planner.ClusterState.Node;
import io.quorummq.control.placement.planner.ClusterState.Replica;
import io.quorummq.control.placement.planner.ClusterState.RunningMove;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Describes a cluster for a test. By default, it wants three copies and heals after ten minutes, each node is its own
 * zone and has a disk of 100 GB that is 10% full, and each shard has 1 GB.
 */
final class ClusterStateBuilder {
    static final long GB = 1_000_000_000;

    private final Map<String, NodeSpec> nodes = new LinkedHashMap<>();
    private final List<ShardSpec> shards = new ArrayList<>();
    private int copies = 3;
    private boolean isPaused;
    private List<String> backupWriters = List.of();
    private Duration healAfter = Duration.ofMinutes(10);
    private long copyBytesPerSecond = 50_000_000;

    private ClusterStateBuilder() {}

    /** Starts with the nodes n1, n2 and so on. */
    static ClusterStateBuilder nodes(int count) {
        var builder = new ClusterStateBuilder();
        for (var i = 1; i <= count; i++) {
            builder.nodes.put("n" + i, new NodeSpec("n" + i));
        }
        return builder;
    }

    /** Starts with one node for each character, which names its zone. */
    static ClusterStateBuilder nodesInZones(String zones) {
        var builder = nodes(zones.length());
        for (var i = 0; i < zones.length(); i++) {
            builder.nodes.get("n" + (i + 1)).zone = zones.substring(i, i + 1);
        }
        return builder;
    }

    /** Describes a step without its reason, as in "1: n3 > n4", "1: + n4", "1: - n3" or "1: abort". */
    static String describe(Step step) {
        if (!(step instanceof Step.Move move)) {
            return step.shard() + ": abort";
        }
        if (move.to().isEmpty()) {
            return step.shard() + ": - " + move.from().orElseThrow();
        }
        return step.shard() + ": " + move.from().map(from -> from + " > ").orElse("+ ")
                + move.to().get();
    }

    ClusterStateBuilder copies(int count) {
        copies = count;
        return this;
    }

    ClusterStateBuilder paused() {
        isPaused = true;
        return this;
    }

    ClusterStateBuilder backingUp(String... labels) {
        backupWriters = List.of(labels);
        return this;
    }

    ClusterStateBuilder healAfter(Duration duration) {
        healAfter = duration;
        return this;
    }

    ClusterStateBuilder unthrottled() {
        copyBytesPerSecond = 0;
        return this;
    }

    /** Makes nodes silent to both the planner and the shards' leaders. */
    ClusterStateBuilder silent(Duration silence, String... labels) {
        for (var label : labels) {
            silentToPlanner(silence, label).silentToLeaders(silence, label);
        }
        return this;
    }

    ClusterStateBuilder dead(String... labels) {
        return silent(Duration.ofMinutes(11), labels);
    }

    ClusterStateBuilder silentToPlanner(Duration silence, String label) {
        nodes.get(label).silence = silence;
        return this;
    }

    ClusterStateBuilder silentToLeaders(Duration silence, String label) {
        nodes.get(label).silenceAtLeaders = silence;
        return this;
    }

    ClusterStateBuilder stoppedCleanly(Duration silence, String label) {
        nodes.get(label).hasStoppedCleanly = true;
        return silent(silence, label);
    }

    ClusterStateBuilder draining(String... labels) {
        for (var label : labels) {
            nodes.get(label).isDraining = true;
        }
        return this;
    }

    ClusterStateBuilder freeBytes(String label, long bytes) {
        nodes.get(label).freeBytes = bytes;
        return this;
    }

    ClusterStateBuilder replicasMax(String label, int count) {
        nodes.get(label).replicasMax = count;
        return this;
    }

    /** Adds the next shard, led by its first member. The methods below apply to the shard that was added last. */
    ClusterStateBuilder shard(String... members) {
        shards.add(new ShardSpec(List.of(members)));
        return this;
    }

    /** Adds shards of three replicas, which are dealt in turn to the first nodes. */
    ClusterStateBuilder shardsOnFirstNodes(int count, int nodeCount) {
        for (var i = 0; i < count; i++) {
            shard(IntStream.range(3 * i, 3 * i + 3)
                    .mapToObj(replica -> "n" + (replica % nodeCount + 1))
                    .toArray(String[]::new));
        }
        return this;
    }

    ClusterStateBuilder withBytes(long bytes) {
        lastShard().bytes = bytes;
        return this;
    }

    ClusterStateBuilder withLost(String... labels) {
        lastShard().lost.addAll(List.of(labels));
        return this;
    }

    ClusterStateBuilder withLagging(String... labels) {
        lastShard().lagging.addAll(List.of(labels));
        return this;
    }

    ClusterStateBuilder withoutLeader() {
        lastShard().hasLeader = false;
        return this;
    }

    ClusterStateBuilder withSplit() {
        lastShard().isSplitting = true;
        return this;
    }

    ClusterStateBuilder withFailedTarget(String label) {
        lastShard().failedTargets.add(label);
        return this;
    }

    ClusterStateBuilder withMove(String from, String to) {
        return withMove(from, to, Duration.ofSeconds(5));
    }

    ClusterStateBuilder withMove(String from, String to, Duration age) {
        lastShard().move = Optional.of(new RunningMove(Optional.of(from), Optional.of(to), age));
        return this;
    }

    ClusterStateBuilder withRemoval(String from) {
        lastShard().move = Optional.of(new RunningMove(Optional.of(from), Optional.empty(), Duration.ofSeconds(1)));
        return this;
    }

    private ShardSpec lastShard() {
        return shards.get(shards.size() - 1);
    }

    /** Returns the description of the planner's next step, or "none". */
    String next() {
        return Planner.next(build()).map(ClusterStateBuilder::describe).orElse("none");
    }

    Plan plan() {
        return Planner.preview(build());
    }

    List<String> steps() {
        return plan().steps().stream().map(ClusterStateBuilder::describe).toList();
    }

    List<String> obstacles() {
        return plan().obstacles();
    }

    /** Returns the number of replicas of each node that has any after all steps. */
    Map<String, Integer> settledCounts() {
        var counts = new HashMap<String, Integer>();
        shards.forEach(shard -> shard.members.forEach(member -> counts.merge(member, 1, Integer::sum)));
        for (var step : plan().steps()) {
            var move = (Step.Move) step;
            move.from().ifPresent(from -> counts.merge(from, -1, Integer::sum));
            move.to().ifPresent(to -> counts.merge(to, 1, Integer::sum));
        }
        counts.values().removeIf(count -> count == 0);
        return counts;
    }

    List<String> founders(long bytes) {
        return Planner.nodesForNewShard(build(), bytes, nodes.keySet());
    }

    ClusterState build() {
        return new ClusterState(
                copies,
                isPaused,
                new Limits(healAfter, 80, copyBytesPerSecond),
                nodes.values().stream().map(NodeSpec::build).toList(),
                IntStream.range(0, shards.size()).mapToObj(this::buildShard).toList(),
                backupWriters);
    }

    private DataShard buildShard(int index) {
        var shard = shards.get(index);
        var replicas = new ArrayList<Replica>();
        for (var member : shard.members) {
            var isLost = shard.lost.contains(member);
            var silence = isLost || !shard.hasLeader ? Duration.ZERO : nodes.get(member).silenceAtLeaders;
            var isUpToDate = shard.hasLeader && !isLost && silence.isZero() && !shard.lagging.contains(member);
            replicas.add(new Replica(member, isLost, isUpToDate, silence));
        }
        var leader = shard.hasLeader ? Optional.of(shard.members.get(0)) : Optional.<String>empty();
        return new DataShard(
                index + 1, leader, replicas, shard.bytes, shard.isSplitting, shard.move, shard.failedTargets);
    }

    private static final class NodeSpec {
        final String label;
        String zone;
        Duration silence = Duration.ZERO;
        Duration silenceAtLeaders = Duration.ZERO;
        boolean hasStoppedCleanly;
        boolean isDraining;
        long freeBytes = 90 * GB;
        int replicasMax = 15;

        NodeSpec(String label) {
            this.label = label;
            this.zone = label;
        }

        Node build() {
            return silence.isZero()
                    ? new Node(label, zone, silence, hasStoppedCleanly, isDraining, freeBytes, 100 * GB, replicasMax)
                    : new Node(label, zone, silence, hasStoppedCleanly, isDraining, 0, 0, 0);
        }
    }

    private static final class ShardSpec {
        final List<String> members;
        final Set<String> lost = new HashSet<>();
        final Set<String> lagging = new HashSet<>();
        final Set<String> failedTargets = new HashSet<>();
        long bytes = GB;
        boolean hasLeader = true;
        boolean isSplitting;
        Optional<RunningMove> move = Optional.empty();

        ShardSpec(List<String> members) {
            this.members = members;
        }
    }
}
