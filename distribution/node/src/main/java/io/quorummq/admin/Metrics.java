/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides the node's metrics in the Prometheus text format. Process metrics and queue depths are collected only during
 * a scrape.
 */
public final class Metrics implements AutoCloseable {
    private final Supplier<Optional<Broker>> active;
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final List<Runnable> refreshes = new CopyOnWriteArrayList<>();

    private final QueueMetrics ofDefault = new QueueMetrics();
    private final QueueMetrics ofAll = new QueueMetrics();
    private final DelayAndLeaseMeters times = new DelayAndLeaseMeters(registry);
    private final LimitMeters limits = new LimitMeters(registry);
    private @Nullable JvmGcMetrics collections;

    /**
     * Creates the metrics of a node.
     *
     * @param active supplies the broker whose queues are reported, or empty while this node runs no broker
     */
    public Metrics(Supplier<Optional<Broker>> active) {
        this.active = active;
    }

    /** Returns the registry in which the node's components register their own metrics. */
    public MeterRegistry registry() {
        return registry;
    }

    /** Registers a callback that runs before each scrape. */
    public void beforeScrape(Runnable refresh) {
        refreshes.add(refresh);
    }

    /** Returns the current metrics of the node and of the default tenant's queues. */
    public synchronized String scrape() {
        var broker = active.get();
        return scrapeNode(broker) + ofDefault.of(TenantName.DEFAULT, "", broker);
    }

    /**
     * Returns the metrics that a credential may see. An operator sees all metrics, while a user of a non-default tenant
     * sees only the metrics of that tenant.
     */
    public String scrapeFor(Credential user) {
        var broker = active.get();
        if (broker.flatMap(Broker::tenants)
                .filter(tenants -> tenants.isOperator(user.secretId()))
                .isPresent()) {
            return scrapeEverything(broker);
        }
        try (var own = new QueueMetrics()) {
            return (user.tenant().isDefault() ? scrapeNode(broker) : "")
                    + own.of(user.tenant(), user.secretId(), broker);
        }
    }

    private synchronized String scrapeEverything(Optional<Broker> broker) {
        return scrapeNode(broker) + ofAll.scrapeAllTenants(broker);
    }

    private synchronized String scrapeNode(Optional<Broker> broker) {
        if (collections == null) {
            collections = new JvmGcMetrics();
            bindProcess(collections);
        }
        times.refresh(broker);
        limits.refresh(broker);
        refreshes.forEach(Runnable::run);
        return registry.scrape();
    }

    private void bindProcess(JvmGcMetrics gc) {
        gc.bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ClassLoaderMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
    }

    @Override
    public void close() {
        if (collections != null) {
            collections.close();
        }
        ofDefault.close();
        ofAll.close();
        registry.close();
    }
}
