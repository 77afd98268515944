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
    public void inject(FaultContext context) throws Exception {
        var gateways = new GatewayCheck(context);
        context.markDisruption();
        for (var node : context.cluster().nodes()) {
            node.network().blockPort(node.socketAddress(Port.RELAY).getPort());
        }
        FaultWaits.require(
                context,
                FaultWaits.RECOVERY_MAX,
                () -> "a follower still accepts clients although the relay ports are blocked",
                () -> context.cluster().nodes().stream()
                        .allMatch(node -> leadsAnyShard(context, node) || GatewayCheck.rejectsConnections(node)));
        context.markDisruption();
        context.awaitService();

        context.markDisruption();
        for (var node : context.cluster().nodes()) {
            node.network().heal();
        }
        context.awaitHealthy();
        gateways.requireAllServe();
        context.awaitService();
    }

    private static boolean leadsAnyShard(FaultContext context, LocalNode node) {
        return IntStream.range(0, context.cluster().shardCount()).anyMatch(node::isLeader);
    }
}
