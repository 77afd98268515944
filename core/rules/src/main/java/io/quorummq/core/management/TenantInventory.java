/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.QueueRetryPolicy;
import io.quorummq.core.management.Inventory.ConnectionSummary;
import io.quorummq.core.management.Inventory.ConsumerSummary;
import io.quorummq.core.management.Inventory.QueueSummary;
import io.quorummq.core.management.Inventory.TopicSummary;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A tenant's view of the inventory, which uses the tenant's own names instead of addresses. */
public record TenantInventory(Inventory byAddress, TenantName tenant) implements Inventory {
    @Override
    public long now() {
        return byAddress.now();
    }

    @Override
    public List<QueueSummary> queues() {
        return byAddress.queues().stream().map(this::renamed).toList();
    }

    /** Temporary queues have no tenant prefix, and queues declared in broker.xml may not have one either. */
    @Override
    public List<QueueSummary> queuesNamed(String name) {
        return Stream.of(tenant.addressOf(name), name)
                .distinct()
                .flatMap(address -> byAddress.queuesNamed(address).stream())
                .map(this::renamed)
                .filter(queue -> queue.name().equals(name))
                .toList();
    }

    private QueueSummary renamed(QueueSummary queue) {
        return new QueueSummary(
                queue.definition().renamed(tenant::nameOf),
                queue.id(),
                queue.isGoverned(),
                queue.isDurable(),
                queue.counts(),
                queue.delivery(),
                queue.retention());
    }

    @Override
    public Optional<QueueBalance> balance(String queue) {
        return byAddress.balance(tenant.addressOf(queue)).or(() -> byAddress.balance(queue));
    }

    @Override
    public Optional<Long> storedBytes(String queue) {
        return byAddress.storedBytes(tenant.addressOf(queue)).or(() -> byAddress.storedBytes(queue));
    }

    @Override
    public Optional<QueueRetryPolicy> retryPolicy(String queue) {
        return byAddress.retryPolicy(tenant.addressOf(queue)).or(() -> byAddress.retryPolicy(queue));
    }

    @Override
    public Optional<QueueRetryPolicy> configuredRetryPolicy(String queue) {
        return byAddress
                .configuredRetryPolicy(tenant.addressOf(queue))
                .or(() -> byAddress.configuredRetryPolicy(queue));
    }

    @Override
    public Optional<Integer> quarantined(String queue) {
        return byAddress.quarantined(tenant.addressOf(queue)).or(() -> byAddress.quarantined(queue));
    }

    @Override
    public List<TopicSummary> topics() {
        return byAddress.topics().stream().map(this::renamed).toList();
    }

    @Override
    public Optional<TopicSummary> topic(String name) {
        return byAddress
                .topic(tenant.addressOf(name))
                .or(() -> byAddress.topic(name))
                .map(this::renamed)
                .filter(topic -> topic.name().equals(name));
    }

    private TopicSummary renamed(TopicSummary topic) {
        return new TopicSummary(
                tenant.nameOf(topic.name()), topic.id(), topic.subscriptions(), topic.published(), topic.counts());
    }

    @Override
    public List<ActivityHistory.Sample> history() {
        return byAddress.history();
    }

    @Override
    public List<ActivityHistory.Sample> history(String queue) {
        return byAddress.history(tenant.addressOf(queue));
    }

    @Override
    public AddressConfiguration configuration(String address) {
        return byAddress.configuration(tenant.addressOf(address));
    }

    @Override
    public List<ConnectionSummary> connections() {
        return byAddress.connections();
    }

    @Override
    public List<ConsumerSummary> consumers(String queue) {
        return byAddress.consumers(tenant.addressOf(queue));
    }

    @Override
    public Set<String> configuredNames() {
        return byAddress.configuredNames().stream()
                .filter(name -> tenant.isDefault() || TenantName.namedBy(name).equals(tenant))
                .map(tenant::nameOf)
                .collect(Collectors.toSet());
    }
}
