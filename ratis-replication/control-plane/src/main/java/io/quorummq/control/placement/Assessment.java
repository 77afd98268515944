/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import io.quorummq.control.layout.ReplicaMove;
import io.quorummq.control.placement.planner.ClusterState;
import io.quorummq.control.placement.planner.Planner;
import io.quorummq.control.placement.planner.Step;
import io.quorummq.control.protocol.NodeReport;
import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.replication.identity.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A survey of the cluster, and the planner's view of it.
 *
 * @param self the leader of shard 0, which took the survey
 */
record Assessment(String self, ClusterSurvey survey, ClusterState state, long clusterMillis) {
    /** Describes the placement, which includes running the planner until it has nothing left to do. */
    PlacementStatus status() {
        var policy = survey.layout().policy();
        var plan = Planner.preview(state);
        return new PlacementStatus(
                policy.copies(),
                secondsRoundedUp(Duration.ofMillis(Math.max(0, policy.maintenanceEndMillis() - clusterMillis))),
                state.nodes().stream().map(this::entry).toList(),
                survey.layout().moves().stream().map(this::entry).toList(),
                plan.steps().stream()
                        .flatMap(step -> step instanceof Step.Move move ? Stream.of(entry(move)) : Stream.empty())
                        .toList(),
                plan.obstacles(),
                plan.underReplicated());
    }

    private static long secondsRoundedUp(Duration time) {
        return time.plusSeconds(1).minusNanos(1).toSeconds();
    }

    private PlacementStatus.NodeEntry entry(ClusterState.Node node) {
        var label = node.label();
        var leads = state.shards().stream()
                .filter(shard -> shard.leader().equals(Optional.of(label)))
                .map(ClusterState.DataShard::number);
        return new PlacementStatus.NodeEntry(
                label,
                survey.layout().policy().zones().get(label),
                node.isDraining(),
                secondsRoundedUp(node.silence()),
                shardsOn(label).stream().map(ClusterState.DataShard::number).toList(),
                Stream.concat(label.equals(self) ? Stream.of(0) : Stream.empty(), leads)
                        .toList());
    }

    /** Returns the data shards in which a node votes. */
    List<ClusterState.DataShard> shardsOn(String node) {
        return state.shards().stream()
                .filter(shard -> survey.holders(shard.number()).contains(node))
                .toList();
    }

    private PlacementStatus.MoveEntry entry(ReplicaMove move) {
        var total = bytesOf(move.shard());
        var received = move.to()
                .flatMap(node -> survey.entry(node.label(), move.shard()))
                .filter(entry -> entry.replica().equals(move.replica()))
                .map(NodeReport.ShardEntry::receivedBytes)
                .orElse(0L);
        return new PlacementStatus.MoveEntry(
                move.shard(),
                move.from().map(Member::label).orElse(null),
                move.to().map(Member::label).orElse(null),
                move.reason(),
                Math.min(received, total),
                total);
    }

    private PlacementStatus.MoveEntry entry(Step.Move move) {
        return new PlacementStatus.MoveEntry(
                move.shard(),
                move.from().orElse(null),
                move.to().orElse(null),
                move.reason(),
                0,
                bytesOf(move.shard()));
    }

    private long bytesOf(int shard) {
        return state.shards().get(shard - 1).bytes();
    }
}
