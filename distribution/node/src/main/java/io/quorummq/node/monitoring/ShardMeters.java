/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.Shard;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Publishes the {@link ReplicationMeters} of every shard. */
public final class ShardMeters implements NodeService {
    private final MeterRegistry registry;
    private final List<ReplicationMeters> ofShards = new CopyOnWriteArrayList<>();

    public ShardMeters(MeterRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void attach(Shard shard) {
        var meters = new ReplicationMeters(shard, registry, System::nanoTime);
        meters.refresh();
        ofShards.add(meters);
    }

    @Override
    public void beforeScrape() {
        ofShards.forEach(ReplicationMeters::refresh);
    }
}
