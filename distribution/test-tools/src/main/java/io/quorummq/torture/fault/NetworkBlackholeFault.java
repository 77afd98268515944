/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.time.Duration;
import java.util.Set;

/**
 * A fault in which machines silently become unreachable, as when a cable is pulled: first one that runs consumers, then
 * that of the leader.
 */
final class NetworkBlackholeFault implements Fault {
    /**
     * Clients fail over within ten seconds. This limit allows for a busy machine but still catches a one-minute outage.
     */
    private static final Duration SERVICE_MAX = Duration.ofSeconds(25);

    @Override
    public String name() {
        return "silence";
    }

    @Override
    public String description() {
        return "all packets of some consumers, and then of the leader, are silently dropped, until their"
                + " messages are redelivered to others and all clients have failed over";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.NETWORK);
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var leader = FaultTargetRole.LEADER.pickNode(context);
        context.note(leader.label());
        var follower = FaultTargetRole.FOLLOWER.pickNode(context);
        var nodes = context.randomNodes();
        var viaLeader = nodes.preferring(context.cluster().nodes().indexOf(leader));
        var viaFollower = nodes.preferring(context.cluster().nodes().indexOf(follower));
        var isCoreRelayed = context.random().nextBoolean();
        new UnreachableConsumerCheck(context, nodes.next())
                .run(isCoreRelayed ? follower : leader, isCoreRelayed ? leader : follower);

        try (var direct = new FailoverClientCheck(viaLeader.next(), "stranded-");
                var relayed = new FailoverClientCheck(viaFollower.next(), "stranded-relayed-")) {
            context.markDisruption();
            leader.network().dropAllTraffic();
            context.awaitService(SERVICE_MAX);
            direct.requireFailover(context, SERVICE_MAX);
            relayed.requireFailover(context, SERVICE_MAX);
            FailoverClientCheck.requireConnections(context, viaLeader.next(), SERVICE_MAX);
        }
        context.markDisruption();
        leader.network().heal();
        context.awaitHealthy();
        context.awaitService();
    }
}
