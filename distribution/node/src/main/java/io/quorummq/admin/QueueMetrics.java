/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quorummq.core.management.Inventory;
import io.quorummq.core.management.Inventory.QueueSummary;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.NonCmqQueue;
import io.quorummq.core.queue.UnreadableStatus;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Maintains the meters of one shard that are labeled with queue or tenant names. */
final class QueueMetrics implements PerShardMeters.Group {
    private static final int OTHERS_MAX = 2_000;
    private static final int UNREADABLE_MAX = 100;

    private final Function<Broker, Inventory> inventory;
    private final Predicate<TenantName> wanted;
    private final QueueMeters queues;
    private final TenantMeters tenants;
    private final MultiGauge others;
    private final MultiGauge unreadable;
    private final boolean isForOperator;

    /**
     * Creates the meters.
     *
     * @param inventory selects the queues to report
     * @param wanted selects the tenants to report
     * @param isForOperator whether objects outside the inventory may be named
     */
    QueueMetrics(
            MeterRegistry registry,
            Tags labels,
            Function<Broker, Inventory> inventory,
            Predicate<TenantName> wanted,
            boolean isForOperator) {
        this.isForOperator = isForOperator;
        this.inventory = inventory;
        this.wanted = wanted;
        queues = new QueueMeters(registry, labels);
        tenants = new TenantMeters(registry, labels);
        others = MultiGauge.builder("quorummq.other.queue.messages")
                .description("Messages in a durable queue that is qualified, has an extended name, or that "
                        + "CMQ actions cannot use, such as a subscription")
                .tags(labels)
                .register(registry);
        unreadable = MultiGauge.builder("quorummq.queue.unreadable.items")
                .description("Stored items of a queue or other object that cannot be read; id is that of the first one")
                .tags(labels)
                .register(registry);
    }

    /**
     * Creates the meters of one tenant. They have a label for the shard only if the tenant is spread, because it must
     * not learn its shard otherwise.
     *
     * @param account the ID of the credential whose roles determine which queues are visible; empty for all queues
     *     of the tenant
     */
    static PerShardMeters ofTenant(MeterRegistry registry, ShardBrokers shards, TenantName tenant, String account) {
        return new PerShardMeters(
                shards.seenBy(tenant),
                labels -> new QueueMetrics(
                        registry, labels, broker -> broker.inventory(account, tenant), tenant::equals, false));
    }

    @Override
    public void refresh(Optional<Broker> leading) {
        leading.ifPresentOrElse(broker -> refresh(broker, inventory.apply(broker)), this::clear);
        tenants.refresh(leading, wanted);
    }

    private void refresh(Broker broker, Inventory seen) {
        var figures = seen.queues();
        var unlisted = broker.otherQueues();
        var unlistedNames = unlisted.stream().map(NonCmqQueue::name).collect(Collectors.toSet());
        queues.refresh(seen.now(), figures, unlistedNames, seen.connections().size());
        others.register(countOthers(unlisted, figures), true);
        unreadable.register(countUnreadable(broker.unreadableItems(), figures), true);
    }

    private void clear() {
        queues.clear();
        others.register(List.of(), true);
        unreadable.register(List.of(), true);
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

    private List<MultiGauge.Row<?>> countUnreadable(List<UnreadableStatus> items, List<QueueSummary> seen) {
        var names = seen.stream().map(QueueSummary::name).collect(Collectors.toSet());
        return items.stream()
                .filter(item -> isForOperator || names.contains(item.name()))
                .limit(UNREADABLE_MAX)
                .<MultiGauge.Row<?>>map(item -> MultiGauge.Row.of(
                        Tags.of(
                                "kind",
                                item.kind().label(),
                                "queue",
                                item.printableName(),
                                "id",
                                item.firstIds().get(0)),
                        item.count()))
                .toList();
    }
}
