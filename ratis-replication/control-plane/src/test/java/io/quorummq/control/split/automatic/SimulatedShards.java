/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import io.quorummq.control.layout.PlacementPolicy;
import io.quorummq.control.placement.planner.ClusterState;
import io.quorummq.control.placement.planner.Planner;
import io.quorummq.control.placement.planner.Step;
import io.quorummq.control.protocol.LoadReport;
import io.quorummq.control.protocol.SplitProposal;
import io.quorummq.core.PluginProperties;
import io.quorummq.core.artemis.split.NameLoad;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.limit.ResourceLimits;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.tenant.ConsumerLogins.Group;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.AutoSplitSettings;
import io.quorummq.replication.ReplicationSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster with three copies whose nodes are fully busy with 1,000 messages per second as leaders, or five times as many
 * as followers. It runs the real policy, proposer and planner with the default settings.
 */
final class SimulatedShards {
    static final AutoSplitSettings SETTINGS =
            ReplicationSettings.of(Map.of(), 1L << 30).autoSplit();

    private static final long TERABYTE = 1L << 40;

    final Map<String, String> brokerXml = new HashMap<>();
    final List<String> nodes;
    final List<String> leaders = new ArrayList<>();
    final List<List<String>> holders = new ArrayList<>();
    final Map<TenantName, Part> tenants = new LinkedHashMap<>();
    Set<String> unreachable = Set.of();
    boolean isInMaintenance;
    boolean isBackingUp;
    boolean movesLeaders = true;
    boolean hasOperators;
    long connections;
    long bytesPerName;

    private final long heapMegabytes;
    private final LoadHistory history = new LoadHistory(SETTINGS);
    private Duration time = Duration.ZERO;

    /** A tenant with all its names and logins. */
    record Part(Tenant tenant, List<NameLoad> names, List<Group> groups) {
        int shardOf(Group login) {
            return login.near().map(tenant::shardOf).orElse(tenant.shard());
        }

        List<NameLoad> namesOn(int shard) {
            return names.stream()
                    .filter(name -> tenant.shardOf(name.name()) == shard)
                    .toList();
        }
    }

    SimulatedShards(int nodeCount, long heapMegabytes) {
        this.heapMegabytes = heapMegabytes;
        nodes = IntStream.rangeClosed(1, nodeCount).mapToObj(n -> "n" + n).toList();
        addShard("n1", nodes);
    }

    void addShard(String leader, List<String> replicas) {
        leaders.add(leader);
        holders.add(new ArrayList<>(replicas));
    }

    /** Adds a tenant whose queues and messages are divided evenly among the given number of names. */
    SimulatedShards with(String name, int shard, int names, long queues, double rate) {
        var tenant = new Tenant(new TenantName(name), Map.of(), 1, shard).withSpread(true);
        var loads = IntStream.range(0, names)
                .mapToObj(n -> new NameLoad(tenant.name(), "q" + (100 + n), queues / names, rate / names, bytesPerName))
                .toList();
        tenants.put(tenant.name(), new Part(tenant, loads, List.of()));
        return this;
    }

    /** Forbids splits inside all tenants. */
    SimulatedShards notSpread() {
        tenants.replaceAll((name, part) -> new Part(part.tenant().withSpread(false), part.names(), part.groups()));
        return this;
    }

    /** Lets time pass, and returns what the policy then decides. */
    SplitDecision decideAfter(Duration passed) {
        history.observe(placement(), reports(), time.toNanos());
        time = time.plus(passed);
        var load = history.observe(placement(), reports(), time.toNanos());
        return new SplitPolicy(SETTINGS, movesLeaders, this::limits).decide(load, this::propose);
    }

    private SplitProposal propose(SplitNeed need) {
        var shard = need.shard().shard();
        var parts = tenants.values().stream()
                .map(part -> new SplitProposer.TenantPart(
                        part.tenant(),
                        part.namesOn(shard),
                        part.groups().stream()
                                .filter(login -> part.shardOf(login) == shard)
                                .toList(),
                        List.of()))
                .filter(part -> !part.names().isEmpty())
                .toList();
        var measure = new LoadReporter.ProposalRequest(
                        need.cause() == SplitNeed.Cause.LOAD, need.cause() == SplitNeed.Cause.SIZE)
                .measure();
        return new SplitProposer(shard, parts, measure, part -> hasOperators && part.range() == null)
                .propose(part -> Optional.empty());
    }

    /** Performs a step. The node that has led the source also leads the new shard, which is the worst case. */
    void perform(SplitDecision.Step step) {
        history.clear();
        if (step instanceof SplitDecision.Transfer transfer) {
            leaders.set(transfer.shard(), transfer.node());
        } else if (step instanceof SplitDecision.Split split) {
            var source = split.need().shard().shard();
            var target = leaders.size();
            var founders =
                    source == 0 ? Planner.nodesForNewShard(placement(), 0, Set.copyOf(nodes)) : holders.get(source);
            addShard(founders.contains(leaders.get(source)) ? leaders.get(source) : founders.get(0), founders);
            var part = Objects.requireNonNull(tenants.get(split.part().tenant()));
            var before = part.tenant();
            var range = split.part().range();
            var after = range == null
                    ? before.onShard(target)
                    : before.withRanges(before.ranges().with(range, target));
            tenants.put(after.name(), new Part(after, part.names(), part.groups()));
        }
    }

    /** Makes the planner's moves, and then transfers leaders to nodes that lead at least two shards fewer. */
    void balance() {
        for (var step : Planner.preview(placement()).steps()) {
            var move = (Step.Move) step;
            var replicas = holders.get(move.shard());
            move.from().ifPresent(replicas::remove);
            move.to().ifPresent(replicas::add);
            if (!replicas.contains(leaders.get(move.shard()))) {
                leaders.set(move.shard(), replicas.get(0));
            }
        }
        for (var shard = 1; shard < leaders.size(); shard++) {
            for (var node : holders.get(shard)) {
                if (Collections.frequency(leaders, leaders.get(shard)) - Collections.frequency(leaders, node) >= 2) {
                    leaders.set(shard, node);
                }
            }
        }
    }

    long queuesOn(int shard) {
        return namesOn(shard).mapToLong(NameLoad::queues).sum();
    }

    long rateOn(int shard) {
        return Math.round(namesOn(shard).mapToDouble(NameLoad::rate).sum());
    }

    private Stream<NameLoad> namesOn(int shard) {
        return tenants.values().stream().flatMap(part -> part.namesOn(shard).stream());
    }

    /** Returns the queue limit of an engine that starts on the node now. */
    long queuesMaxOn(String node) {
        return limits(replicaMegabytesOn(node) << 20).max(ResourceLimit.QUEUES);
    }

    long replicaMegabytesOn(String node) {
        var held = holders.stream().filter(replicas -> replicas.contains(node)).count();
        var share = PlacementPolicy.EVERY_NODE.withCopies(3).evenShare(leaders.size() - 1, nodes.size());
        return heapMegabytes / Math.max(held, 1 + share);
    }

    private ResourceLimits limits(long bytes) {
        return ResourceLimits.of(new PluginProperties(SimulatedShards.class, brokerXml), new MemoryBudget(bytes));
    }

    private Map<String, LoadReport> reports() {
        var rates = IntStream.range(0, leaders.size()).mapToLong(this::rateOn).toArray();
        var reports = new HashMap<String, LoadReport>();
        for (var node : nodes) {
            var led = new ArrayList<LoadReport.ShardLoad>();
            var work = 0L;
            for (var shard = 0; shard < leaders.size(); shard++) {
                if (leaders.get(shard).equals(node)) {
                    led.add(new LoadReport.ShardLoad(
                            shard,
                            queuesOn(shard),
                            queuesMaxOn(node),
                            connections,
                            rates[shard],
                            namesOn(shard).mapToLong(NameLoad::bytes).sum()));
                    work += rates[shard];
                } else if (holders.get(shard).contains(node)) {
                    work += rates[shard] / 5;
                }
            }
            var busy = Math.min(100, work / 10);
            reports.put(node, new LoadReport(heapMegabytes << 20, busy, 100 - busy, isBackingUp, led));
        }
        reports.keySet().removeAll(unreachable);
        return reports;
    }

    private ClusterState placement() {
        var replicasMax = Math.toIntExact(heapMegabytes / 64 - 1);
        return new ClusterState(
                3,
                isInMaintenance,
                new ClusterState.Limits(Duration.ofMinutes(10), 80, 0),
                nodes.stream()
                        .map(node -> new ClusterState.Node(
                                node, node, Duration.ZERO, false, false, TERABYTE, TERABYTE, replicasMax))
                        .toList(),
                IntStream.range(1, leaders.size()).mapToObj(this::dataShard).toList());
    }

    private ClusterState.DataShard dataShard(int shard) {
        var replicas = holders.get(shard).stream()
                .map(node -> new ClusterState.Replica(node, false, true, Duration.ZERO))
                .toList();
        return new ClusterState.DataShard(
                shard, Optional.of(leaders.get(shard)), replicas, 0, false, Optional.empty(), Set.of());
    }
}
