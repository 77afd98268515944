/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import static io.quorummq.control.placement.planner.PlacementRules.require;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** One random history: a period of faults, then settling with the damage, then settling after all is repaired. */
final class SimulatedHistory {
    private static final int EVENTS = 12;
    private static final List<Integer> PAUSES_SECONDS = List.of(1, 5, 20, 40, 120, 300, 700, 4000);

    /** Longer than any copy takes. */
    private static final long COPY_SECONDS = 300;

    /** Longer than any grace period or time limit. */
    private static final long TIMEOUT_SECONDS = 3 * 3600;

    private final SimulatedCluster cluster;
    private final SimulatedEvents events;
    private final StepChecker checker;
    private final List<Step> steps = new ArrayList<>();

    SimulatedHistory(long seed) {
        this.cluster = new SimulatedCluster(new SplittableRandom(seed));
        this.events = new SimulatedEvents(cluster);
        this.checker = new StepChecker(cluster);
    }

    /** Runs the history and returns its steps. */
    List<Step> run() {
        events.createCluster();
        for (var i = 0; i < EVENTS; i++) {
            events.injectEvent();
            planAndExecute();
            cluster.advance(PAUSES_SECONDS.get(cluster.random.nextInt(PAUSES_SECONDS.size())));
        }
        var outcome = new OutcomeChecker(cluster);
        events.stopFaults();
        settle();
        outcome.checkDamagedCluster();
        events.repairEverything();
        settle();
        outcome.checkRepairedCluster();
        return steps;
    }

    /** Describes the last steps and the current state, for a failure message. */
    String describe() {
        return "last steps " + steps.subList(Math.max(0, steps.size() - 3), steps.size()) + ", state "
                + cluster.report();
    }

    /** Each replica may have to be repaired, moved to another zone and balanced; each running move may be aborted. */
    private void settle() {
        var stepsMax = steps.size();
        for (var shard : cluster.shards) {
            stepsMax += 1 + 3 * Math.max(shard.members.size(), Math.min(cluster.copies, cluster.nodes.size()));
        }
        var idleRounds = 0;
        while (idleRounds < 3) {
            var isActive = planAndExecute();
            require(steps.size() <= stepsMax, "the planner settles within a bounded number of steps");
            idleRounds = isActive ? 0 : idleRounds + 1;
            cluster.advance(isActive ? COPY_SECONDS : TIMEOUT_SECONDS);
        }
    }

    /** Takes all steps that the planner has, then finishes the moves that are due. Returns whether anything changed. */
    private boolean planAndExecute() {
        var stepsBefore = steps.size();
        for (var step = Planner.next(cluster.report()); step.isPresent(); step = Planner.next(cluster.report())) {
            take(step.get());
            require(steps.size() - stepsBefore <= 2 * cluster.shards.size(), "a new move is not aborted at once");
        }
        checker.checkRunningMoves();
        var hasChanged = steps.size() > stepsBefore;
        for (var shard : cluster.shards) {
            if (cluster.canFinishMove(shard)) {
                var liveCopies = shard.liveCopies();
                cluster.finishMove(shard);
                checker.checkFinishedMove(shard, liveCopies);
                hasChanged = true;
            }
        }
        return hasChanged;
    }

    private void take(Step step) {
        steps.add(step);
        var shard = cluster.shards.get(step.shard() - 1);
        if (step instanceof Step.Move move) {
            var transfer = cluster.resolve(shard, move);
            checker.checkMove(shard, transfer);
            shard.move = transfer;
        } else {
            checker.checkAbort(shard);
            cluster.abort(shard);
        }
    }
}
