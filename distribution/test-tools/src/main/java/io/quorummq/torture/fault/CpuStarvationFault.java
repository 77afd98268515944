/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.PlacementSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A fault that limits all nodes together to a quarter of a CPU for each shard, as in containers with a tight limit, so that everything
 * is slow but no node is down. The leader must remain the leader, or be replaced by one that does.
 */
final class CpuStarvationFault implements Fault {
    private static final double PROCESSORS = 0.25;
    /** Fifty messages per second for each protocol. */
    private static final double MESSAGES_PER_SECOND = 150;

    private static final int ELECTIONS_MAX = 1;
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);
    /** A follower has started its warm-up by this time. */
    private static final Duration REHEARSAL_BEGINS = Duration.ofSeconds(3);

    private final Duration length;

    CpuStarvationFault(Duration length) {
        this.length = length;
    }

    @Override
    public String name() {
        return "starve";
    }

    @Override
    public String description() {
        return "all nodes share a quarter of a CPU for " + length.toSeconds()
                + " s; the leader may change at most once, and no client may wait more than " + WAIT_MAX.toSeconds()
                + " s";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.PROCESSORS);
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        awaitWarmUps(context);
        var before = terms(context);
        context.markDisruption();
        context.cluster().limitProcessors(processors(context.cluster()));
        Duration wait;
        try {
            context.sendAtMost(MESSAGES_PER_SECOND);
            context.pause(length);
            wait = context.longestWait();
        } finally {
            context.cluster().unlimitProcessors();
            context.sendAsUsual();
        }
        context.awaitHealthy();
        var after = terms(context);
        var elections = IntStream.range(0, before.size())
                .mapToLong(shard -> after.get(shard) - before.get(shard))
                .max()
                .orElseThrow();
        context.note("%d elections; the longest wait was %d ms".formatted(elections, wait.toMillis()));
        if (elections > ELECTIONS_MAX || wait.compareTo(WAIT_MAX) > 0) {
            context.reportLimitViolation("%d elections, allowed: %d; a client waited for %d ms, allowed: %d"
                    .formatted(elections, ELECTIONS_MAX, wait.toMillis(), WAIT_MAX.toMillis()));
        }
        context.awaitService();
    }

    /** The limit applies to every three replicas, and shard 0 has one on each node. */
    private static double processors(LocalCluster cluster) {
        return PROCESSORS * (cluster.shardCount() - 1 + (double) cluster.nodes().size() / PlacementSnapshot.REPLICAS);
    }

    /**
     * Waits for the warm-ups that nodes run once after startup. They take seconds of CPU time, which in production is
     * the node's own but here would come from the shared limit.
     */
    private static void awaitWarmUps(FaultContext context) throws Exception {
        context.pause(REHEARSAL_BEGINS);
        for (var node : context.cluster().nodes()) {
            FaultWaits.until(
                    context, FaultWaits.RECOVERY_MAX, node.label() + " is still warming up", () -> !node.isWarmingUp());
        }
    }

    private static List<Long> terms(FaultContext context) throws Exception {
        var terms = new ArrayList<Long>();
        FaultWaits.until(context, FaultWaits.RECOVERY_MAX, "a node has not reported its term", () -> {
            try {
                return terms.addAll(context.cluster().shards().terms());
            } catch (IOException busy) {
                return false;
            }
        });
        return terms;
    }
}
