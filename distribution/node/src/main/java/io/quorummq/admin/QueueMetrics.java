/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorummq.core.management.Inventory;
import io.quorummq.core.management.Inventory.QueueSummary;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.NonCmqQueue;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Holds the metrics that are labeled with queue or tenant names, in a registry that is separate from the node's other
 * Prometheus metrics.
 */
final class QueueMetrics implements AutoCloseable {
    private static final int OTHERS_MAX = 2_000;

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final QueueMeters queues = new QueueMeters(registry);
    private final TenantMeters tenants = new TenantMeters(registry);
    private final MultiGauge others = MultiGauge.builder("quorummq.other.queue.messages")
            .description("Messages in a durable queue that has an extended name or that "
                    + "CMQ actions cannot use, such as a subscription")
            .register(registry);

    /**
     * Returns the metrics of all tenants. As with every scrape of this class, the result is empty unless this node is
     * the leader.
     */
    String scrapeAllTenants(Optional<Broker> leading) {
        return scrape(leading, broker -> broker.inventory(""), any -> true);
    }

    /**
     * Returns the metrics of one tenant.
     *
     * @param account the ID of the credential whose roles determine which queues are visible; empty for all queues
     *     of the tenant
     */
    String of(TenantName tenant, String account, Optional<Broker> leading) {
        return scrape(leading, broker -> broker.inventory(account, tenant), tenant::equals);
    }

    private String scrape(Optional<Broker> leading, Function<Broker, Inventory> seen, Predicate<TenantName> wanted) {
        leading.ifPresentOrElse(broker -> refresh(broker, seen.apply(broker)), this::clear);
        tenants.refresh(leading, wanted);
        return registry.scrape();
    }

    private void refresh(Broker broker, Inventory seen) {
        var figures = seen.queues();
        var unlisted = broker.otherQueues();
        var unlistedNames = unlisted.stream().map(NonCmqQueue::name).collect(Collectors.toSet());
        queues.refresh(seen.now(), figures, unlistedNames, seen.connections().size());
        others.register(countOthers(unlisted, figures), true);
    }

    private void clear() {
        queues.clear();
        others.register(List.of(), true);
    }

    private static List<MultiGauge.Row<?>> countOthers(List<NonCmqQueue> unlisted, List<QueueSummary> seen) {
        var names = seen.stream().map(QueueSummary::name).collect(Collectors.toSet());
        return unlisted.stream()
                .filter(queue -> names.contains(queue.name()))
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
