/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorummq.core.management.Inventory;
import io.quorummq.core.management.Inventory.QueueFigures;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The metrics that name queues and tenants, in a registry of their own. */
final class QueueMetrics implements AutoCloseable {
    private static final int OTHERS_MAX = 2_000;

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final QueueMeters queues = new QueueMeters(registry);
    private final TenantMeters tenants = new TenantMeters(registry);
    private final MultiGauge others = MultiGauge.builder("quorummq.other.queue.messages")
            .description("Messages of a stored queue that CMQ callers do not see, such as a subscription")
            .register(registry);

    /** Of all tenants. Like the others, empty on a node that does not lead. */
    String ofAll(Optional<Broker> leading) {
        return scrape(leading, broker -> broker.inventory(""), any -> true);
    }

    /** @param account the id of a credential, whose roles count; empty for every queue of the tenant */
    String of(TenantName tenant, String account, Optional<Broker> leading) {
        return scrape(leading, broker -> broker.inventory(account, tenant), tenant::equals);
    }

    private String scrape(Optional<Broker> leading, Function<Broker, Inventory> seen, Predicate<TenantName> wanted) {
        var inventory = leading.map(seen);
        inventory.ifPresentOrElse(queues::refresh, queues::clear);
        others.register(
                leading.map(broker -> countOthers(broker, inventory.orElseThrow()))
                        .orElse(List.of()),
                true);
        tenants.refresh(leading, wanted);
        return registry.scrape();
    }

    private static List<MultiGauge.Row<?>> countOthers(Broker broker, Inventory seen) {
        var all = broker.otherQueues();
        var names = all.isEmpty()
                ? Set.of()
                : seen.queues().stream().map(QueueFigures::name).collect(Collectors.toSet());
        return all.stream()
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
