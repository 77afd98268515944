/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorummq.core.queue.Broker;
import java.util.List;
import java.util.Optional;

/** The metrics that name queues and tenants, in a registry of their own. */
final class QueueMetrics implements AutoCloseable {
    private static final int OTHERS_MAX = 2_000;

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final QueueMeters queues = new QueueMeters(registry);
    private final TenantMeters tenants = new TenantMeters(registry);
    private final MultiGauge others = MultiGauge.builder("quorummq.other.queue.messages")
            .description("Messages of a stored queue that CMQ callers do not see, such as a subscription")
            .register(registry);

    /** Empty on a node that does not lead. */
    String scrape(Optional<Broker> leading) {
        leading.ifPresentOrElse(broker -> queues.refresh(broker.inventory("")), queues::clear);
        others.register(leading.map(QueueMetrics::countOthers).orElse(List.of()), true);
        tenants.refresh(leading);
        return registry.scrape();
    }

    private static List<MultiGauge.Row<?>> countOthers(Broker broker) {
        return broker.otherQueues().stream()
                .limit(OTHERS_MAX)
                .<MultiGauge.Row<?>>map(queue ->
                        MultiGauge.Row.of(Tags.of("queue", queue.name(), "address", queue.address()), queue.messages()))
                .toList();
    }

    @Override
    public void close() {
        registry.close();
    }
}
