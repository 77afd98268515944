/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.control.layout.LayoutLoginRouting;
import io.quorummq.control.routing.ClientRouter;
import io.quorummq.control.routing.RelayPortService;
import io.quorummq.control.service.NodeService;
import io.quorummq.core.artemis.acceptor.GatewayConfiguration;
import io.quorummq.core.artemis.gateway.Gateway;
import io.quorummq.node.monitoring.AcceptorMonitor;
import io.quorummq.replication.consensus.ShardId;

/** The gateway that owns the ports of the acceptors, and the components that route its connections. */
record ClientPorts(
        Gateway gateway,
        RelayPortService relayPort,
        ClientRouter router,
        AcceptorMonitor acceptors,
        boolean hasOtherNodes)
        implements NodeService {
    static ClientPorts of(NodeResources node, ClusterMetadata metadata) {
        var layout = metadata.layout();
        var relay = node.relaySettings();
        var gateway = new Gateway(GatewayConfiguration.of(node.configuration(), node.budget()), System::nanoTime);
        gateway.routeByLogin(new LayoutLoginRouting(
                layout,
                metadata.credentials(),
                ShardId.of(node.cluster().clusterId(), "0").groupId()));
        var relayPort = new RelayPortService(gateway, relay, node.peers());
        return new ClientPorts(
                gateway,
                relayPort,
                new ClientRouter(
                        node.self(), () -> layout.current().shardCount(), gateway, relayPort, System::nanoTime),
                new AcceptorMonitor(node.configuration().acceptors(), gateway),
                !node.cluster().others().isEmpty());
    }

    @Override
    public void start() {
        if (hasOtherNodes) {
            relayPort.open();
        }
    }

    @Override
    public void close() {
        gateway.close();
    }
}
