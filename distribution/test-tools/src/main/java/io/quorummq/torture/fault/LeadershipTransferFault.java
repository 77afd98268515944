/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import java.time.Duration;
import java.util.Set;

/** A fault that transfers leadership to a follower with the operator's command. */
final class LeadershipTransferFault implements Fault {
    private static final Duration LEADER_MAX = Duration.ofSeconds(30);
    private static final int ATTEMPTS_MAX = 3;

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
    public boolean isSimpleFailover() {
        return true;
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        to(FaultTargetRole.FOLLOWER.pickNode(context), context);
    }

    /**
     * Transfers leadership to the given node, unless it is already the leader. A transfer is an election, which the
     * node can lose on a busy machine, so it is repeated as an operator would. A rejected command fails at once.
     */
    static void to(LocalNode next, FaultContext context) throws Exception {
        for (var attempt = 1; ; attempt++) {
            var leader = FaultTargetRole.LEADER.pickNode(context);
            if (leader == next) {
                return;
            }
            var term = LeaderClients.term(context, leader);
            context.note(leader.label() + " to " + next.label());
            context.markPlannedStop(shard -> shard == context.shard());
            var outcome = context.cluster()
                    .command(leader, "cluster", "transfer", next.label(), "--shard=" + context.shard());
            if (outcome.isSuccess()) {
                context.cluster().awaitOtherLeader(context.shard(), leader, LEADER_MAX);
                context.awaitHealthy();
                context.awaitService();
                return;
            }
            var failure = "cluster transfer " + next.label() + ": exit code " + outcome.exitCode() + ": "
                    + (outcome.out() + outcome.err()).strip();
            if (attempt == ATTEMPTS_MAX || !LeaderClients.hasEnded(context, term)) {
                throw new FaultFailure(failure);
            }
            context.note("the transfer will be repeated: " + failure);
            context.awaitHealthy();
            context.awaitService();
        }
    }
}
