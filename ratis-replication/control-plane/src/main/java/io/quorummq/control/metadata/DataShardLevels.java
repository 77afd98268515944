/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.metadata;

import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.Shards;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the cluster's feature level into the data shards that this node leads, so that no older version can lead them. */
public record DataShardLevels(Shards shards, ReplicatedFeatureLevel level, LeaderInitializer initializer)
        implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(DataShardLevels.class);

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("copy feature level", this::copy));
    }

    private void copy() {
        for (var shard : shards.dataShards()) {
            shard.serving().ifPresent(leader -> {
                try {
                    initializer.followCluster(leader.files(), level.current());
                } catch (IOException e) {
                    LOG.debug("Failed to copy the feature level to shard {}; will retry", shard.number(), e);
                }
            });
        }
    }
}
