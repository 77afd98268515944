/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.time.Duration;
import java.util.Set;

/**
 * A fault that partitions the leader from one follower. The third node can reach both, and could be drawn into endless
 * elections.
 */
final class PartialPartitionFault implements Fault {
    private static final Duration MIN = Duration.ofSeconds(2);

    private final Duration max;

    PartialPartitionFault(Duration max) {
        this.max = max;
    }

    @Override
    public String name() {
        return "partition-pair";
    }

    @Override
    public String description() {
        return "the leader and one follower cannot reach each other but can both reach the third node, until"
                + " all protocols have been served and for up to " + max.toSeconds() + " s more";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.NETWORK);
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var leader = FaultTargetRole.LEADER.pickNode(context);
        var follower = FaultTargetRole.FOLLOWER.pickNode(context);
        var longer = context.randomDuration(MIN, max);
        context.note(leader.label() + " and " + follower.label());
        context.markDisruption();
        leader.network().isolateFrom(follower);
        context.awaitService();
        context.pause(longer);
        context.markDisruption();
        leader.network().heal();
        context.awaitHealthy();
        context.awaitService();
    }
}
