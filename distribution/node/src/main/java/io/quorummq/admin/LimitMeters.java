/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.quorummq.core.limit.LimitUsage;
import io.quorummq.core.queue.Broker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Publishes the usage of the resource limits as Prometheus metrics while this node is the leader. */
final class LimitMeters implements PerShardMeters.Group {
    private final MeterRegistry registry;
    private final Tags labels;
    private final List<Meter> meters = new ArrayList<>();

    /** Keeps the measured objects reachable, because meters hold only weak references to them. */
    private List<LimitUsage> usages = List.of();

    LimitMeters(MeterRegistry registry, Tags labels) {
        this.registry = registry;
        this.labels = labels;
    }

    @Override
    public void refresh(Optional<Broker> broker) {
        meters.forEach(registry::remove);
        meters.clear();
        usages = broker.map(Broker::limits).orElse(List.of());
        for (var usage : usages) {
            var tags = labels.and("limit", usage.limit().key());
            meters.add(Gauge.builder("quorummq.limit.used", usage, LimitUsage::used)
                    .description("Usage of a resource limit; for a per-connection or per-transaction limit, the"
                            + " highest usage")
                    .tags(tags)
                    .register(registry));
            meters.add(Gauge.builder("quorummq.limit.max", usage, LimitUsage::max)
                    .description("Value of a resource limit")
                    .tags(tags)
                    .register(registry));
            meters.add(FunctionCounter.builder("quorummq.limit.rejections", usage, LimitUsage::rejections)
                    .description("Number of times a resource limit was enforced since this node became the leader")
                    .tags(tags)
                    .register(registry));
        }
    }
}
