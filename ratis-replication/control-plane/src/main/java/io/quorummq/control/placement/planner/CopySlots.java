/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import io.quorummq.control.placement.planner.ClusterState.RunningMove;
import java.util.HashSet;
import java.util.Set;

/**
 * Limits each node to one incoming and one outgoing copy. Any reachable replica may serve as the source, so a running
 * copy occupies the outgoing slots of all of them.
 */
final class CopySlots {
    private final Set<String> receiving = new HashSet<>();
    private final Set<String> sending = new HashSet<>();
    private boolean hasActiveMove;

    CopySlots(ClusterView cluster) {
        var aborts = new AbortPolicy(cluster);
        for (var shard : cluster.shards()) {
            if (shard.move().isPresent()
                    && !isStalled(aborts, shard, shard.move().get())) {
                hasActiveMove = true;
                shard.move().get().to().ifPresent(target -> occupy(shard, target));
            }
        }
    }

    /** A move cannot be aborted without a leader. Unless an election is likely, it must not block other moves. */
    private static boolean isStalled(AbortPolicy aborts, ShardView shard, RunningMove move) {
        return !shard.hasLeader() && (!shard.hasWorkingMajority() || aborts.isOverdue(shard, move));
    }

    private void occupy(ShardView shard, String target) {
        receiving.add(target);
        for (var replica : shard.replicas()) {
            if (replica.isReachable()) {
                sending.add(replica.node().label());
            }
        }
    }

    boolean hasActiveMove() {
        return hasActiveMove;
    }

    boolean canSend(ShardView shard) {
        return shard.count(replica ->
                        replica.isReachable() && sending.contains(replica.node().label()))
                == 0;
    }

    boolean canReceive(NodeView node) {
        return !receiving.contains(node.label());
    }
}
