/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.cluster.SplitStatus;
import io.quorummq.cluster.SplitStep;
import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.localcluster.NodeCommandResult;
import io.quorummq.localcluster.PlacementSnapshot;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A fault that splits a tenant under load off its shard, and kills a node or cuts its power at one step of the split. The split may finish or be cancelled, but the tenant must end up on exactly one shard with all its messages.
 */
final class SplitFault implements Fault {
    /** Leaves room for each of the six variants in a cluster that begins with three shards. */
    private static final int SHARDS_MAX = 9;

    /** A cancelled split adds a tenant but no shard. */
    private static final int SPLITS_MAX = 20;

    private static final long HEAP_BYTES_PER_SHARD_MIN = 120L << 20;
    private static final Duration STEP_MAX = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofMillis(2);
    /** Spreads the strikes over the step. */
    private static final Duration DELAY_MAX = Duration.ofMillis(150);

    private static final Duration BACKLOG_TIME = Duration.ofSeconds(3);

    private final SplitMoment moment;
    private final FaultTargetRole role;
    private int finished;
    private int cancelled;
    private int skipped;

    SplitFault(SplitMoment moment, FaultTargetRole role) {
        this.moment = moment;
        this.role = role;
    }

    @Override
    public String name() {
        return "split-" + moment.label() + "-" + role.label();
    }

    @Override
    public String description() {
        return "a tenant is split off, and its shard's " + role.label() + " is killed or loses power "
                + moment.description();
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.DISKS);
    }

    @Override
    public boolean acceptsCompanion() {
        return false;
    }

    @Override
    public boolean addsShard() {
        return true;
    }

    @Override
    public void inject(FaultContext ground) throws Exception {
        var shards = ground.cluster().shardCount();
        var last = ground.cluster().shards().list().split();
        var number = last == null ? 1 : last.number() + 1;
        var heap = (long) ground.cluster().nodes().get(0).metric("jvm_memory_max_bytes{area=\"heap\"");
        if (shards >= SHARDS_MAX || number > SPLITS_MAX || heap / (shards + 1) < HEAP_BYTES_PER_SHARD_MIN) {
            ground.note("skipped after %d splits, with %d shards on a heap of %d MB"
                    .formatted(number - 1, shards, heap >> 20));
            skipped++;
            return;
        }
        var tenant = ground.startTenant();
        ground.awaitService();
        try (var check = new SplitCheck(ground, tenant)) {
            check.fill();
            ground.pauseConsumers();
            try {
                ground.pause(BACKLOG_TIME);
            } finally {
                ground.resumeConsumers();
            }
            var split = split(ground, plan(ground, number, tenant.tenant().value()));
            var isMoved = split.step() == SplitStep.FINISHED;
            finished += isMoved ? 1 : 0;
            cancelled += isMoved ? 0 : 1;
            ground.note(isMoved ? split.tenant() + " is on shard " + split.target() : "cancelled: " + split.reason());
            ground.awaitHealthy();
            ground.awaitService();
            check.verify(isMoved ? split.target() : split.source());
            ground.tenantSettled(isMoved ? split.target() : split.source());
        }
        ReplicaAdmin.awaitEqual(ground);
    }

    private static SplitMoment.Plan plan(FaultContext ground, long number, String tenant) throws InterruptedException {
        var leader = FaultTargetRole.LEADER.pickNode(ground);
        var replicas = ground.cluster().placement().replicasOf(ground.shard());
        // Only the nodes that get the new shard copy files. If the source has more replicas, its leader may not.
        var copiers = replicas.size() > PlacementSnapshot.COPIES ? replicas : List.of(leader);
        return new SplitMoment.Plan(number, tenant, ground.shard(), leader, copiers);
    }

    /** Runs the split, strikes, restarts the victim, and returns how the split has ended. */
    private SplitStatus split(FaultContext ground, SplitMoment.Plan plan) throws Exception {
        var reached = new LinkedHashMap<LocalNode, FaultWaits.Condition>();
        for (var node : ground.cluster().placement().replicasOf(plan.source())) {
            reached.put(node, moment.reachedAsLeader(node, plan));
        }
        var losesPower = ground.random().nextBoolean();
        var delay = ground.randomDuration(Duration.ZERO, DELAY_MAX);
        ground.markDisruption();
        var command = ReplicaAdmin.startCommand(plan.firstLeader(), "shard", "split", "--tenant=" + plan.tenant());
        var leader = awaitStep(ground, reached, command);
        var victim = role == FaultTargetRole.LEADER
                ? leader
                : RandomChoices.one(
                        ground.random(),
                        reached.keySet().stream().filter(node -> node != leader).toList());
        ground.pause(delay);
        if (losesPower) {
            PowerCutFault.cutPower(List.of(victim));
            victim.disk().remount();
        } else {
            victim.kill();
        }
        ground.note("%s %s %d ms into the step"
                .formatted(victim.label(), losesPower ? "lost power" : "was killed", delay.toMillis()));
        // The remaining nodes must serve all tenants without the victim.
        ground.markDisruption();
        ground.awaitService();
        victim.start();
        ground.awaitHealthy();
        command.get();
        return awaitEnd(ground, plan);
    }

    /** Returns the node that reaches the step as the leader. */
    private LocalNode awaitStep(
            FaultContext ground,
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
            ground.pause(POLL);
        }
        throw new FaultFailure(
                "the split has not reached the step %s after %d s".formatted(moment.label(), STEP_MAX.toSeconds()));
    }

    private static SplitStatus awaitEnd(FaultContext ground, SplitMoment.Plan plan) throws Exception {
        var last = new AtomicReference<@Nullable SplitStatus>();
        if (!FaultWaits.holdsWithin(ground, STEP_MAX, () -> {
            var split = ground.cluster().shards().list().split();
            last.set(split);
            return split != null
                    && split.number() == plan.number()
                    && split.step().hasEnded();
        })) {
            throw new FaultFailure(
                    "the split has not ended after %d s: %s".formatted(STEP_MAX.toSeconds(), last.get()));
        }
        return Objects.requireNonNull(last.get());
    }

    @Override
    public Optional<String> summary() {
        return Optional.of(
                "%d splits finished, %d were cancelled, %d were skipped".formatted(finished, cancelled, skipped));
    }
}
