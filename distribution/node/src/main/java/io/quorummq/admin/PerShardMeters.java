/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.micrometer.core.instrument.Tags;
import io.quorummq.core.queue.Broker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one group of meters for each shard. The meters have the label {@code shard} only while the cluster has several
 * shards.
 */
final class PerShardMeters {
    private static final Logger LOG = LoggerFactory.getLogger(PerShardMeters.class);

    private final ShardBrokers shards;
    private final Function<Tags, Group> factory;
    private final List<Group> groups = new ArrayList<>();

    /**
     * Creates an instance without any meters.
     *
     * @param factory creates the meters of a shard, with the given labels on each
     */
    PerShardMeters(ShardBrokers shards, Function<Tags, Group> factory) {
        this.shards = shards;
        this.factory = factory;
    }

    /** Updates the meters of the shards that this node leads, and removes those of the other shards. */
    void refresh() {
        var count = shards.shardCount().getAsInt();
        if (count != groups.size()) {
            // All series of a metric must have the same labels, so the old ones are removed first.
            groups.forEach(group -> group.refresh(Optional.empty()));
            groups.clear();
            for (var shard = 0; shard < count; shard++) {
                groups.add(factory.apply(count == 1 ? Tags.empty() : Tags.of("shard", String.valueOf(shard))));
            }
        }
        for (var shard = 0; shard < count; shard++) {
            try {
                groups.get(shard).refresh(shards.brokerOf().apply(shard));
            } catch (RuntimeException e) {
                LOG.warn("Failed to read metrics from the broker of shard {}; this scrape omits them", shard, e);
                groups.get(shard).refresh(Optional.empty());
            }
        }
    }

    /** The meters of one shard. */
    interface Group {
        /** Reads the current values from the broker, or removes the meters if there is no broker. */
        void refresh(Optional<Broker> broker);
    }
}
