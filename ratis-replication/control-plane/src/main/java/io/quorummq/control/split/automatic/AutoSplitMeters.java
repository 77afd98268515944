/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.service.NodeService;
import java.util.Locale;

/** Publishes the automatic splits as metrics. */
public record AutoSplitMeters(AutoSplitCoordinator coordinator) implements NodeService {
    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("quorummq.auto.split.obstacles", coordinator, AutoSplitCoordinator::obstacleCount)
                .description("Reasons why a needed shard split does not start; 0 except on the leader of shard 0")
                .register(registry);
        for (var cause : SplitNeed.Cause.values()) {
            FunctionCounter.builder("quorummq.auto.splits", coordinator, known -> known.splitCount(cause))
                    .description("Automatic shard splits that this node has started")
                    .tag("cause", cause.name().toLowerCase(Locale.ROOT))
                    .register(registry);
        }
    }
}
