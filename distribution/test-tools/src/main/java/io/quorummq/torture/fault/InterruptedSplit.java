/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.control.protocol.SplitStatus;
import io.quorummq.control.protocol.SplitStep;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.localcluster.NodeCommandResult;
import io.quorummq.localcluster.PlacementSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Splits the targeted shard, kills a node or cuts its power at one step of the split, and counts the outcomes. */
final class InterruptedSplit {
    /** Leaves room for each of the six variants in a cluster that begins with three shards. */
    private static final int SHARDS_MAX = 9;

    /** A cancelled split adds a tenant but no shard. */
    private static final int SPLITS_MAX = 20;

    private static final long HEAP_BYTES_PER_SHARD_MIN = 120L << 20;
    private static final Duration STEP_MAX = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofMillis(2);
    /** Spreads the strikes over the step. */
    private static final Duration DELAY_MAX = Duration.ofMillis(150);

    private final SplitMoment moment;
    private int finished;
    private int cancelled;
    private int skipped;

    InterruptedSplit(SplitMoment moment) {
        this.moment = moment;
    }

    /** Returns the number of the next split, or skips it if the cluster has no room for another shard. */
    OptionalLong nextNumber(FaultContext context) throws IOException, InterruptedException {
        var shards = context.cluster().shardCount();
        var last = context.cluster().shards().list().split();
        var number = last == null ? 1 : last.number() + 1;
        var heap = (long) context.cluster().nodes().get(0).metric("jvm_memory_max_bytes{area=\"heap\"");
        if (shards >= SHARDS_MAX || number > SPLITS_MAX || heap / (shards + 1) < HEAP_BYTES_PER_SHARD_MIN) {
            skip(
                    context,
                    "after %d splits, with %d shards on a heap of %d MB".formatted(number - 1, shards, heap >> 20));
            return OptionalLong.empty();
        }
        return OptionalLong.of(number);
    }

    void skip(FaultContext context, String reason) {
        context.note("skipped " + reason);
        skipped++;
    }

    /**
     * Runs a split and returns how it has ended, once all tenants are served again.
     *
     * @param options further options of {@code shard split}
     */
    SplitStatus run(FaultContext context, long number, FaultTargetRole role, String tenant, String... options)
            throws Exception {
        var words = Stream.concat(Stream.of("shard", "split", "--tenant=" + tenant), Stream.of(options));
        var split = interrupt(context, plan(context, number, tenant), role, words.toArray(String[]::new));
        if (split.step() == SplitStep.FINISHED) {
            finished++;
            context.note("moved to shard " + split.target());
        } else {
            cancelled++;
            context.note("cancelled: " + split.reason());
        }
        context.awaitHealthy();
        context.awaitService();
        return split;
    }

    private static SplitMoment.Plan plan(FaultContext context, long number, String tenant) throws InterruptedException {
        var leader = FaultTargetRole.LEADER.pickNode(context);
        var replicas = context.cluster().placement().replicasOf(context.shard());
        // Only the nodes that get the new shard copy files. If the source has more replicas, its leader may not.
        var copiers = replicas.size() > PlacementSnapshot.REPLICAS ? replicas : List.of(leader);
        return new SplitMoment.Plan(number, tenant, context.shard(), leader, copiers);
    }

    /** Runs the split, strikes, restarts the victim, and returns how the split has ended. */
    private SplitStatus interrupt(FaultContext context, SplitMoment.Plan plan, FaultTargetRole role, String... words)
            throws Exception {
        var reached = new LinkedHashMap<LocalNode, FaultWaits.Condition>();
        for (var node : context.cluster().placement().replicasOf(plan.source())) {
            reached.put(node, moment.reachedAsLeader(node, plan));
        }
        var losesPower = context.random().nextBoolean();
        var delay = context.randomDuration(Duration.ZERO, DELAY_MAX);
        context.markDisruption();
        var command = ReplicaAdmin.startCommand(plan.firstLeader(), words);
        var leader = awaitStep(context, reached, command);
        var victim = role == FaultTargetRole.LEADER
                ? leader
                : RandomChoices.one(
                        context.random(),
                        reached.keySet().stream().filter(node -> node != leader).toList());
        context.pause(delay);
        if (losesPower) {
            PowerCutFault.cutPower(List.of(victim));
            victim.disk().remount();
        } else {
            victim.kill();
        }
        context.note("%s %s %d ms into the step"
                .formatted(victim.label(), losesPower ? "lost power" : "was killed", delay.toMillis()));
        // The remaining nodes must serve all tenants without the victim.
        context.markDisruption();
        context.awaitService();
        victim.start();
        context.awaitHealthy();
        command.get();
        return awaitEnd(context, plan);
    }

    /** Returns the node that reaches the step as the leader. */
    private LocalNode awaitStep(
            FaultContext context,
            Map<LocalNode, FaultWaits.Condition> reached,
            CompletableFuture<NodeCommandResult> command)
            throws Exception {
        var begun = System.nanoTime();
        while (System.nanoTime() - begun < STEP_MAX.toNanos()) {
            var hasEnded = command.isDone();
            for (var node : reached.entrySet()) {
                if (node.getValue().holds()) {
                    return node.getKey();
                }
            }
            if (hasEnded) {
                throw new FaultFailure("shard split ended before the step " + moment.label() + ": " + command.get());
            }
            context.pause(POLL);
        }
        throw new FaultFailure(
                "the split has not reached the step %s after %d s".formatted(moment.label(), STEP_MAX.toSeconds()));
    }

    private static SplitStatus awaitEnd(FaultContext context, SplitMoment.Plan plan) throws Exception {
        var last = new AtomicReference<@Nullable SplitStatus>();
        Supplier<String> late =
                () -> "the split has not ended after %d s: %s".formatted(STEP_MAX.toSeconds(), last.get());
        FaultWaits.until(context, STEP_MAX, late, () -> {
            var split = context.cluster().shards().list().split();
            last.set(split);
            return split != null
                    && split.number() == plan.number()
                    && split.step().hasEnded();
        });
        return Objects.requireNonNull(last.get());
    }

    String summary() {
        return "%d splits finished, %d were cancelled, %d were skipped".formatted(finished, cancelled, skipped);
    }
}
