/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.config.Port;
import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A fault in which a firewall blocks only the relay ports. The followers must then refuse clients, so that those find
 * the leader, and must serve them again when the ports are open.
 */
final class BlockedRelayFault implements Fault {
    @Override
    public String name() {
        return "relay-blocked";
    }

    @Override
    public String description() {
        return "packets to the relay ports are dropped until the followers refuse clients and the leader serves them";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.NETWORK);
    }

    @Override
    public void inject(FaultContext ground) throws Exception {
        var gateways = new GatewayCheck(ground);
        ground.markDisruption();
        for (var node : ground.cluster().nodes()) {
            node.network().blockPort(node.socketAddress(Port.RELAY).getPort());
        }
        FaultWaits.require(
                ground,
                FaultWaits.WHOLE_MAX,
                () -> "a follower still accepts clients although the relay ports are blocked",
                () -> ground.cluster().nodes().stream()
                        .allMatch(node -> leadsAnyShard(ground, node) || GatewayCheck.refuses(node)));
        ground.markDisruption();
        ground.awaitService();

        ground.markDisruption();
        for (var node : ground.cluster().nodes()) {
            node.network().heal();
        }
        ground.awaitHealthy();
        gateways.requireAllServe();
        ground.awaitService();
    }

    private static boolean leadsAnyShard(FaultContext ground, LocalNode node) {
        return IntStream.range(0, ground.cluster().shardCount()).anyMatch(node::isLeader);
    }
}
