/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import io.quorummq.control.placement.planner.ClusterState.DataShard;
import io.quorummq.control.placement.planner.ClusterState.RunningMove;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** A data shard, with the health of its replicas. */
final class ShardView {
    private final DataShard shard;
    private final List<ReplicaView> replicas;
    private final int upToDate;
    private final int intact;

    ShardView(DataShard shard, List<ReplicaView> replicas) {
        this.shard = shard;
        this.replicas = replicas;
        this.upToDate = count(ReplicaView::isUpToDate);
        this.intact = replicas.size() - count(ReplicaView::isLost);
    }

    int number() {
        return shard.number();
    }

    long bytes() {
        return shard.bytes();
    }

    Optional<RunningMove> move() {
        return shard.move();
    }

    List<ReplicaView> replicas() {
        return replicas;
    }

    int upToDateCopies() {
        return upToDate;
    }

    /** Returns the number of replicas that are not lost. */
    int intactCopies() {
        return intact;
    }

    /** Returns the number of up-to-date replicas, or of reachable ones if there is no leader to compare them with. */
    int workingCopies() {
        return hasLeader() ? upToDate : count(ReplicaView::isReachable);
    }

    boolean hasLeader() {
        return shard.leader().isPresent();
    }

    /** A replica on a node that was removed from the cluster is lost, but votes for as long as that node runs. */
    boolean hasWorkingMajority() {
        var lostButVoting = shard.replicas().stream()
                .filter(replica -> replica.isLost() && replica.isUpToDate())
                .count();
        return (workingCopies() + lostButVoting) * 2 > replicas.size();
    }

    boolean isFullyUpToDate() {
        return upToDate == replicas.size();
    }

    boolean isSplitting() {
        return shard.isSplitting();
    }

    boolean mayBeginMove() {
        return hasLeader() && hasWorkingMajority() && !isSplitting() && move().isEmpty();
    }

    boolean hasFailedToMoveTo(NodeView node) {
        return shard.failedTargets().contains(node.label());
    }

    boolean hasMemberOn(NodeView node) {
        for (var replica : replicas) {
            if (replica.isOn(node)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of replicas in a zone that are not lost. */
    int copiesIn(String zone) {
        var copies = 0;
        for (var replica : replicas) {
            if (!replica.isLost() && replica.node().zone().equals(zone)) {
                copies++;
            }
        }
        return copies;
    }

    int count(Predicate<ReplicaView> condition) {
        var count = 0;
        for (var replica : replicas) {
            if (condition.test(replica)) {
                count++;
            }
        }
        return count;
    }
}
