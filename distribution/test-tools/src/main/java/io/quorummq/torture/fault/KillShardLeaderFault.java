/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.probe.SendProbe;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A fault that kills the leader of one shard and measures whether that interrupts the shards that other nodes lead. The load cannot show this, because some of its connections go through the killed node.
 */
final class KillShardLeaderFault implements Fault {
    /** Allows for a machine that is busy with the failover. */
    private static final Duration GAP_MAX = Duration.ofSeconds(5);

    private Duration longestGap = Duration.ZERO;
    private long failures;
    private int observed;

    @Override
    public String name() {
        return "kill-shard-leader";
    }

    @Override
    public String description() {
        return "kill -9 of the leader of one shard; shards with other leaders must not stall for more than "
                + GAP_MAX.toSeconds() + " s";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public int shardsMin() {
        return 2;
    }

    @Override
    public boolean acceptsCompanion() {
        return false;
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var victim = FaultTargetRole.LEADER.pickNode(context);
        var survivors = context.cluster().nodes().stream()
                .filter(node -> node != victim)
                .toList();
        var probes = new TreeMap<Integer, SendProbe>();
        try {
            for (var shard : shardsLedElsewhere(context, victim)) {
                probes.put(shard, new SendProbe(context.cluster(), survivors, context.loginOn(shard)));
            }
            FaultWaits.awaitProbes(context, probes.values());
            probes.values().forEach(SendProbe::reset);
            context.note(victim.label());
            context.markDisruption();
            victim.kill();
            context.awaitService();
            FaultWaits.awaitProbes(context, probes.values());
            probes.forEach((shard, probe) -> record(context, shard, probe));
        } finally {
            probes.values().forEach(SendProbe::close);
        }
        victim.start();
        context.awaitHealthy();
        for (var shard : probes.keySet()) {
            try (var admin = new QueueAdmin(context, context.loginOn(shard))) {
                admin.deleteAll(List.of(SendProbe.QUEUE));
            }
        }
        context.awaitService();
    }

    /** Returns the shards that the victim does not lead. If earlier faults have left it with all, one is moved. */
    private static List<Integer> shardsLedElsewhere(FaultContext context, LocalNode victim) throws Exception {
        var others = context.loadedShards().stream()
                .filter(shard -> shard != context.shard())
                .toList();
        var elsewhere = others.stream().filter(shard -> !victim.isLeader(shard)).toList();
        if (!elsewhere.isEmpty()) {
            return elsewhere;
        }
        int moved = others.get(0);
        var followers = context.cluster().placement().replicasOf(moved).stream()
                .filter(node -> node != victim)
                .toList();
        context.markDisruption();
        context.cluster().shards().transfer(moved, RandomChoices.one(context.random(), followers));
        context.markDisruption();
        context.awaitService();
        return List.of(moved);
    }

    private void record(FaultContext context, int shard, SendProbe probe) {
        var gap = probe.longestGap();
        observed++;
        failures += probe.failures();
        longestGap = gap.compareTo(longestGap) > 0 ? gap : longestGap;
        context.note("shard %d, whose leader survived: at most %d ms between confirmations, %d failed sends"
                .formatted(shard, gap.toMillis(), probe.failures()));
        if (gap.compareTo(GAP_MAX) > 0) {
            context.reportLimitViolation("shard %d stalled for %d ms although its leader survived, allowed: %d"
                    .formatted(shard, gap.toMillis(), GAP_MAX.toMillis()));
        }
    }

    @Override
    public Optional<String> summary() {
        return observed == 0
                ? Optional.empty()
                : Optional.of(
                        "shards whose leader survived had at most %d ms between confirmations and %d failed sends, in %d observations"
                                .formatted(longestGap.toMillis(), failures, observed));
    }
}
