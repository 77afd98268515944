/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.control.service.NodeService;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToIntFunction;

/** Publishes the planner's state as metrics. Only the leader of shard 0 has them, so that they can be summed. */
public final class PlacementMeters implements NodeService {
    private final PlacementCoordinator coordinator;
    private final Map<MultiGauge, ToIntFunction<PlacementStatus>> gauges = new LinkedHashMap<>();

    public PlacementMeters(PlacementCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        add(
                registry,
                "quorummq.placement.under.replicated.shards",
                "Data shards that have fewer working replicas than they should",
                status -> status.underReplicated().size());
        add(
                registry,
                "quorummq.placement.moves",
                "Replicas that are being moved",
                status -> status.running().size());
        add(
                registry,
                "quorummq.placement.planned.moves",
                "Moves of replicas that have not begun",
                status -> status.planned().size());
        add(
                registry,
                "quorummq.placement.obstacles",
                "Reasons why a replica that should move cannot",
                status -> status.obstacles().size());
        add(
                registry,
                "quorummq.placement.maintenance",
                "1 while the planner is paused for maintenance, otherwise 0",
                status -> status.maintenanceSeconds() > 0 ? 1 : 0);
    }

    private void add(MeterRegistry registry, String name, String description, ToIntFunction<PlacementStatus> value) {
        gauges.put(MultiGauge.builder(name).description(description).register(registry), value);
    }

    @Override
    public void beforeScrape() {
        var status = coordinator.lastAssessment().map(Assessment::status);
        gauges.forEach((gauge, value) -> gauge.register(
                status.stream()
                        .map(known -> MultiGauge.Row.of(Tags.empty(), (Number) value.applyAsInt(known)))
                        .toList(),
                true));
    }
}
