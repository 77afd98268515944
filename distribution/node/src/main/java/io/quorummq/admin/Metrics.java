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
import io.quorummq.admin.console.ConsoleRequestContext;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.tenant.TenantName;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/**
 * Provides the node's metrics in the Prometheus text format. Process metrics and queue depths are collected only during
 * a scrape.
 */
public final class Metrics implements AutoCloseable {
    private final ShardBrokers shards;
    private final PrometheusMeterRegistry registry = newRegistry();
    private final List<Runnable> refreshes = new CopyOnWriteArrayList<>();

    // Queue and tenant names are kept in separate registries, because not every caller may see them.
    private final PrometheusMeterRegistry ofDefaultTenant = newRegistry();
    private final PrometheusMeterRegistry ofAllTenants = newRegistry();
    private final PerShardMeters defaultQueues;
    private final PerShardMeters allQueues;
    private @Nullable JvmGcMetrics collections;

    /**
     * Creates the metrics of a node with one shard.
     *
     * @param active supplies the broker whose queues are reported, or empty while this node runs no broker
     */
    public Metrics(Supplier<Optional<Broker>> active) {
        this(new ShardBrokers(() -> 1, tenant -> 0, shard -> active.get()));
    }

    /** Creates the metrics of a node, which reports the queues and tenants of every shard that it leads. */
    public Metrics(ShardBrokers shards) {
        this.shards = shards;
        beforeScrape(new PerShardMeters(shards, labels -> new DelayAndLeaseMeters(registry, labels))::refresh);
        beforeScrape(new PerShardMeters(shards, labels -> new LimitMeters(registry, labels))::refresh);
        beforeScrape(new PerShardMeters(shards, labels -> new OutboxMeters(registry, labels))::refresh);
        beforeScrape(new PerShardMeters(shards, labels -> new UnreadableItemMeters(registry, labels))::refresh);
        beforeScrape(new PerShardMeters(shards, labels -> new BalanceMeters(registry, labels))::refresh);
        defaultQueues = QueueMetrics.ofTenant(ofDefaultTenant, shards, TenantName.DEFAULT, "");
        allQueues = new PerShardMeters(
                shards,
                labels -> new QueueMetrics(ofAllTenants, labels, broker -> broker.inventory(""), any -> true, true));
    }

    private static PrometheusMeterRegistry newRegistry() {
        return new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    }

    /** Returns the registry in which the node's components register their own metrics. */
    public MeterRegistry registry() {
        return registry;
    }

    /** Registers a callback that runs before each scrape. */
    public void beforeScrape(Runnable refresh) {
        refreshes.add(refresh);
    }

    /** Returns the metrics for a request without a login. Only a local client gets those that have names of queues. */
    public String scrapeAnonymously(Request request) {
        return ConsoleRequestContext.of(request).isLocal()
                ? scrape()
                : "# Other machines get the metrics of queues from /metrics/private, with a login.\n" + scrapeNode();
    }

    /** Returns the current metrics of the node and of the default tenant's queues. */
    public synchronized String scrape() {
        defaultQueues.refresh();
        return scrapeNode() + ofDefaultTenant.scrape();
    }

    /**
     * Returns the metrics that a credential may see. An operator or a viewer sees all metrics, while a user of a non-default tenant
     * sees only the metrics of that tenant.
     */
    public String scrapeFor(Credential user) {
        if (seesAllTenants(user)) {
            return scrapeEverything();
        }
        var own = newRegistry();
        var queues = QueueMetrics.ofTenant(own, shards, user.tenant(), user.account());
        try {
            queues.refresh();
            return (user.tenant().isDefault() ? scrapeNode() : "") + own.scrape();
        } finally {
            // Meters hold only weak references to the objects that they measure.
            Reference.reachabilityFence(queues);
            own.close();
        }
    }

    /** Asks the brokers of this node. A node without a broker has nothing that only an operator may see. */
    private boolean seesAllTenants(Credential user) {
        var tenants = IntStream.range(0, shards.shardCount().getAsInt())
                .mapToObj(shards.brokerOf())
                .flatMap(broker -> broker.flatMap(Broker::tenants).stream())
                .toList();
        return !tenants.isEmpty() && tenants.stream().allMatch(ofShard -> ofShard.seesAllTenants(user.account()));
    }

    private synchronized String scrapeEverything() {
        allQueues.refresh();
        return scrapeNode() + ofAllTenants.scrape();
    }

    private synchronized String scrapeNode() {
        if (collections == null) {
            collections = new JvmGcMetrics();
            bindProcess(collections);
        }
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
        ofDefaultTenant.close();
        ofAllTenants.close();
        registry.close();
    }
}
