/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.control.layout.PlacementPolicy;
import io.quorummq.control.placement.NewShardCheck;
import io.quorummq.control.service.NodeService;
import io.quorummq.core.ConfigurationException;
import io.quorummq.node.monitoring.AcceptorPortChecks;
import io.quorummq.node.monitoring.TlsMonitor;
import io.quorummq.replication.ReplicationPlugin;
import io.quorummq.replication.identity.IdentityFiles;

/** Ends the start of a node that could not serve, before it takes part in its cluster. */
record StartupChecks(NodeResources node, TlsMonitor tls) implements NodeService {
    @Override
    public void start() {
        AcceptorPortChecks.requireFree(node.configuration());
        var cluster = node.cluster();
        // The files can have changed since they were validated.
        if (!tls.loadFailures().isEmpty()) {
            throw new ConfigurationException(String.join("; ", tls.loadFailures()));
        }
        if (new IdentityFiles(node.home().data()).identity().isEmpty()) {
            var replicas = 1
                    + PlacementPolicy.EVERY_NODE
                            .withCopies(PlacementPolicy.COPIES_MIN)
                            .evenShare(
                                    node.settings().initialShards() - 1,
                                    cluster.nodes().size());
            NewShardCheck.heapShortage(node.budget(), replicas).ifPresent(shortage -> {
                throw new ConfigurationException(ReplicationPlugin.INITIAL_SHARDS + ": " + shortage);
            });
        }
    }
}
