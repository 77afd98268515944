/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which replica to move next. All methods are pure: the same state always gives the same result.
 *
 * <p>{@link AbortPolicy} first gives up hopeless moves. Then, for each {@link Purpose} in order of urgency, {@link
 * NeedFinder} lists the changes that shards need, {@link TargetSelector} finds nodes for them, and {@link MovePolicy}
 * takes the first for which {@link CopySlots} has room.
 */
public final class Planner {
    private static final int PREVIEW_STEPS_MAX = 1000;

    private Planner() {}

    /** Returns the step to begin now, if any. During maintenance, it can only be an abort. */
    public static Optional<Step> next(ClusterState state) {
        var cluster = new ClusterView(state);
        var abort = new AbortPolicy(cluster).next();
        if (abort.isPresent() || state.isPaused()) {
            return abort.map(Step.class::cast);
        }
        return new MovePolicy(cluster).next().map(Step.class::cast);
    }

    /**
     * Returns the steps that follow if every move succeeds that is not already due to be aborted, and the obstacles
     * that remain after them. During maintenance or a backup, the moves are those that follow it.
     */
    public static Plan preview(ClusterState state) {
        var projection = new Projection(state);
        var steps = new ArrayList<Step>(abortHopelessMoves(projection));
        projection.finishRunningMoves();
        var moves = finishFurtherMoves(projection);
        steps.addAll(moves);

        var obstacles = new ArrayList<String>();
        if (state.isPaused() && !moves.isEmpty()) {
            obstacles.add("No move begins until the maintenance of the cluster has ended.");
        }
        if (!state.backupWriters().isEmpty() && !moves.isEmpty()) {
            obstacles.add("Only moves that restore a missing replica begin until the backup on "
                    + Phrases.enumeration(state.backupWriters()) + " has finished.");
        }
        var outcome = new ClusterView(projection.state());
        obstacles.addAll(new NodeObstacles(outcome).sentences());
        if (moves.size() < PREVIEW_STEPS_MAX) {
            obstacles.addAll(ShardObstacles.sentences(outcome));
        }
        return new Plan(steps, obstacles, underReplicated(new ClusterView(state)));
    }

    private static List<Step.Abort> abortHopelessMoves(Projection projection) {
        var aborts = new ArrayList<Step.Abort>();
        while (true) {
            var abort = new AbortPolicy(new ClusterView(projection.state())).next();
            if (abort.isEmpty()) {
                return aborts;
            }
            aborts.add(abort.get());
            projection.abort(abort.get());
        }
    }

    private static List<Step.Move> finishFurtherMoves(Projection projection) {
        var moves = new ArrayList<Step.Move>();
        while (moves.size() < PREVIEW_STEPS_MAX) {
            var move = new MovePolicy(new ClusterView(projection.state())).next();
            if (move.isEmpty()) {
                break;
            }
            moves.add(move.get());
            projection.finish(move.get());
        }
        return moves;
    }

    private static List<Integer> underReplicated(ClusterView cluster) {
        return cluster.shards().stream()
                .filter(cluster::isUnderReplicated)
                .map(ShardView::number)
                .sorted()
                .toList();
    }

    /**
     * Returns the first members of a new shard, best first. It prefers nodes that respond, are not draining and have
     * room, then distinct zones, then nodes with few replicas. With {@link ClusterState#EVERY_NODE}, it returns all
     * candidates.
     *
     * @param bytes the size that a replica will have
     * @param candidates the labels to choose from; if there are too few, the planner adds the other copies later
     */
    public static List<String> nodesForNewShard(ClusterState state, long bytes, Set<String> candidates) {
        return new FounderSelector(new ClusterView(state)).select(bytes, candidates);
    }
}
