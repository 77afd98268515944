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
    public void inject(FaultContext ground) throws Exception {
        var leader = FaultTargetRole.LEADER.pickNode(ground);
        ground.note(leader.label());
        var follower = FaultTargetRole.FOLLOWER.pickNode(ground);
        var nodes = ground.randomNodes();
        var viaLeader = nodes.preferring(ground.cluster().nodes().indexOf(leader));
        var viaFollower = nodes.preferring(ground.cluster().nodes().indexOf(follower));
        var isCoreRelayed = ground.random().nextBoolean();
        new UnreachableConsumerCheck(ground, nodes.next())
                .run(isCoreRelayed ? follower : leader, isCoreRelayed ? leader : follower);

        try (var direct = new FailoverClientCheck(viaLeader.next(), "stranded-");
                var relayed = new FailoverClientCheck(viaFollower.next(), "stranded-relayed-")) {
            ground.markDisruption();
            leader.network().dropAllTraffic();
            ground.awaitService(SERVICE_MAX);
            direct.requireFailover(ground, SERVICE_MAX);
            relayed.requireFailover(ground, SERVICE_MAX);
            FailoverClientCheck.requireConnections(ground, viaLeader.next(), SERVICE_MAX);
        }
        ground.markDisruption();
        leader.network().heal();
        ground.awaitHealthy();
        ground.awaitService();
    }
}
