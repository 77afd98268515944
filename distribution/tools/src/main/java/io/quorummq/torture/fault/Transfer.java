/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.LocalNode;
import io.quorummq.torture.cluster.Need;
import java.time.Duration;
import java.util.Set;

/** A fault that transfers leadership to a follower with the operator's command. */
final class Transfer implements Fault {
    private static final Duration LEADER_MAX = Duration.ofSeconds(30);

    @Override
    public String name() {
        return "transfer";
    }

    @Override
    public String about() {
        return "quorummq cluster transfer to a follower";
    }

    @Override
    public Set<Need> needs() {
        return Set.of();
    }

    @Override
    public void strike(Ground ground) throws Exception {
        to(Role.FOLLOWER.draw(ground), ground);
    }

    /** Transfers leadership to the given node, unless it is already the leader. */
    static void to(LocalNode next, Ground ground) throws Exception {
        var leader = Role.LEADER.draw(ground);
        if (leader == next) {
            return;
        }
        ground.note(leader.label() + " to " + next.label());
        ground.broken();
        var outcome = ground.cluster().command(leader, "cluster", "transfer", next.label());
        if (!outcome.isDone()) {
            throw new FaultFailure("cluster transfer " + next.label() + ": exit code " + outcome.exitCode() + ": "
                    + (outcome.out() + outcome.err()).strip());
        }
        ground.cluster().awaitOtherLeader(leader, LEADER_MAX);
        ground.awaitWhole();
        ground.awaitService();
    }
}
