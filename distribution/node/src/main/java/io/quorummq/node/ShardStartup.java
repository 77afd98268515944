/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.control.metadata.FeatureLevelMonitor;
import io.quorummq.control.routing.ClientRouter;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.memory.HeapTooSmallException;
import io.quorummq.node.warmup.LeaderWarmup;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the replicas of the data shards after that of shard 0. A single node is serving afterward, whereas the shards of
 * a cluster may not have leaders yet.
 */
record ShardStartup(
        NodeResources node, Shards shards, ShardManagement management, FeatureLevelMonitor levels, ClientRouter router)
        implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    @Override
    public void start() throws IOException, InterruptedException {
        var first = shards.metadata();
        if (first.isSingleMember()) {
            startAlone();
        } else {
            management.dataReplicas().open();
            management.leaders().check();
            new LeaderWarmup(
                            node.home().data(),
                            node.configuration(),
                            first.clock(),
                            node.random(),
                            node.settings().rehearsals())
                    .start(first);
        }
        LOG.info("Peer port listening on {}", node.address());
    }

    private void startAlone() throws IOException, InterruptedException {
        awaitServing(shards.metadata());
        management.dataReplicas().open();
        for (var shard : shards.dataShards()) {
            if (shard.isSingleMember()) {
                awaitServing(shard);
            }
        }
        levels.checkAndWait();
        router.update();
    }

    private static void awaitServing(Shard shard) throws InterruptedException {
        try {
            shard.leaderBroker().firstActivation().get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ConfigurationException refused) {
                throw refused;
            }
            if (e.getCause() instanceof HeapTooSmallException tooSmall) {
                throw tooSmall;
            }
            throw new ConfigurationException("this node failed to start its broker: " + e.getCause(), e);
        }
    }
}
