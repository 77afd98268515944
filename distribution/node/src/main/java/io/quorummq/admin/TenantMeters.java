/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Publishes the resource usage and the quotas of each tenant. */
final class TenantMeters {
    private final MeterRegistry registry;
    private final Tags labels;
    private final List<Meter> shown = new ArrayList<>();

    /** Keeps the measured objects reachable, because meters hold only weak references to them. */
    private List<Tenants.TenantStatistics> tenants = List.of();

    TenantMeters(MeterRegistry registry, Tags labels) {
        this.registry = registry;
        this.labels = labels;
    }

    /** Updates the meters of the selected tenants. No tenants are reported unless this node is the leader. */
    void refresh(Optional<Broker> leading, Predicate<TenantName> wanted) {
        shown.forEach(registry::remove);
        shown.clear();
        tenants = leading.flatMap(Broker::tenants)
                .map(all -> all.statistics(wanted))
                .orElse(List.of());
        for (var figures : tenants) {
            var tags = labels.and("tenant", figures.tenant().name().value());
            gauge("quorummq.tenant.messages", "Messages in all queues of a tenant", tags, figures.messages());
            figures.used()
                    .forEach((quota, used) -> gauge(
                            "quorummq.tenant.used",
                            "Current usage of a resource by a tenant",
                            tags.and("resource", quota.noun()),
                            used));
            limitsOf(figures.tenant())
                    .forEach((quota, limit) -> gauge(
                            "quorummq.tenant.limit",
                            "Quota of a tenant for a resource; for rate limits, per second",
                            tags.and("resource", quota.noun()),
                            limit));
            shown.add(FunctionCounter.builder("quorummq.tenant.throttled", figures, Tenants.TenantStatistics::throttled)
                    .description("Requests and messages rejected by a tenant's rate limits since this node became"
                            + " the leader")
                    .tags(tags)
                    .register(registry));
        }
    }

    /** Only the home shard reports the limits, so that they can be summed over the shards like the usage. */
    private Map<Quota, Long> limitsOf(Tenant tenant) {
        var home = Tag.of("shard", Integer.toString(tenant.shard()));
        return tenant.ranges().isEmpty() || labels.stream().anyMatch(home::equals) ? tenant.limits() : Map.of();
    }

    private void gauge(String name, String about, Tags tags, long value) {
        shown.add(Gauge.builder(name, () -> value).description(about).tags(tags).register(registry));
    }
}
