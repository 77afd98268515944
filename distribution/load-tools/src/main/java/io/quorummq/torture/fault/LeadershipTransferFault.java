/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import java.time.Duration;
import java.util.Set;

/** A fault that transfers leadership to a follower with the operator's command. */
final class LeadershipTransferFault implements Fault {
    private static final Duration LEADER_MAX = Duration.ofSeconds(30);

    @Override
    public String name() {
        return "transfer";
    }

    @Override
    public String description() {
        return "quorummq cluster transfer to a follower";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public void inject(FaultContext ground) throws Exception {
        to(FaultTargetRole.FOLLOWER.pickNode(ground), ground);
    }

    /** Transfers leadership to the given node, unless it is already the leader. */
    static void to(LocalNode next, FaultContext ground) throws Exception {
        var leader = FaultTargetRole.LEADER.pickNode(ground);
        if (leader == next) {
            return;
        }
        ground.note(leader.label() + " to " + next.label());
        ground.markDisruption();
        var outcome = ground.cluster().command(leader, "cluster", "transfer", next.label());
        if (!outcome.isSuccess()) {
            throw new FaultFailure("cluster transfer " + next.label() + ": exit code " + outcome.exitCode() + ": "
                    + (outcome.out() + outcome.err()).strip());
        }
        ground.cluster().awaitOtherLeader(leader, LEADER_MAX);
        ground.awaitHealthy();
        ground.awaitService();
    }
}
