/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.Shards;
import io.quorummq.replication.consensus.GroupMember;
import java.util.List;

/** Reports the shards that this node leads and that have stopped waiting for the third copy of a write. */
public record ThirdCopyMonitor(Shards shards) implements NodeService {
    @Override
    public List<String> warnings() {
        return shards.all().stream()
                .filter(shard ->
                        shard.member().filter(GroupMember::isThirdCopyMissing).isPresent())
                .map(shard -> "shard " + shard.name()
                        + " confirms writes with two copies instead of three, because a replica is down or slow")
                .toList();
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("quorummq.third.copy.missing.shards", () -> warnings().size())
                .description(
                        "Shards that this node leads and that confirm writes with two copies despite third-copy-wait-millis")
                .register(registry);
    }
}
