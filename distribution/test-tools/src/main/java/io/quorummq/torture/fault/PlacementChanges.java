/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.localcluster.PlacementSnapshot;
import java.time.Duration;
import java.util.List;

/**
 * Performs the steps of the faults that move replicas. After each step it waits for the placement to settle and reports
 * the moves. It fails if a shard had fewer than three voters in the meantime.
 */
record PlacementChanges(FaultContext context) {
    private static final Duration SAMPLE_PERIOD = Duration.ofMillis(250);

    /** Returns those of the given nodes that have a replica of a data shard. */
    List<LocalNode> withReplicas(List<LocalNode> nodes) throws InterruptedException {
        var snapshot = context.cluster().placement().snapshot();
        return nodes.stream()
                .filter(node -> !snapshot.shardsOn(node.label()).isEmpty())
                .toList();
    }

    /** Returns a random node that has a replica of a data shard. */
    LocalNode pickNode() throws InterruptedException {
        return RandomChoices.one(
                context.random(), withReplicas(context.cluster().nodes()));
    }

    void drain(LocalNode node) throws Exception {
        perform("draining " + node, () -> context.cluster().placement().drain(node));
    }

    void cancelDrain(LocalNode node) throws Exception {
        perform(
                "canceling the drain of " + node,
                () -> context.cluster().placement().cancelDrain(node));
    }

    /** Kills a node in the given way, and waits until its replicas have been rebuilt without any operator command. */
    void heal(LocalNode victim, Runnable kill) throws Exception {
        perform("healing after " + victim + " was killed", List.of(victim), () -> {
            kill.run();
            context.awaitService();
            // The outages of the moves are measured separately from those of the failover.
            context.markDisruption();
        });
    }

    /** Performs a step after which all nodes are running. */
    void perform(String name, Step step) throws Exception {
        perform(name, List.of(), step);
    }

    private void perform(String name, List<LocalNode> down, Step step) throws Exception {
        var placement = context.cluster().placement();
        var tally = new MoveTally(placement.snapshot());
        var begun = System.nanoTime();
        var sampler = Threads.timer("torture-placement");
        PlacementSnapshot settled;
        try {
            BackgroundTasks.every(
                    sampler, SAMPLE_PERIOD, () -> placement.trySnapshot().ifPresent(tally::observe));
            context.markDisruption();
            step.perform();
            settled = placement.awaitSettled(context.cluster().nodes().stream()
                    .filter(node -> !down.contains(node))
                    .toList());
        } finally {
            sampler.shutdown();
        }
        tally.observe(settled);
        var seconds = Duration.ofNanos(System.nanoTime() - begun).toSeconds();
        context.note("%s took %d s; %s; data shards: %s".formatted(name, seconds, describeMoves(tally), settled));
        var shortfall = tally.shortfall();
        if (shortfall.isPresent()) {
            throw new FaultFailure("while " + name + ", " + shortfall.get());
        }
        context.awaitService();
    }

    private static String describeMoves(MoveTally tally) {
        var moved = tally.moved();
        return moved == 0
                ? "no replica moved"
                : "%d %s moved to %s"
                        .formatted(moved, moved == 1 ? "replica" : "replicas", String.join(", ", tally.targets()));
    }

    /** An event after which the planner may have to move replicas. */
    interface Step {
        void perform() throws Exception;
    }
}
