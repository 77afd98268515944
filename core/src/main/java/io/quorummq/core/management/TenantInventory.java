/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.management.Inventory.ConnectionFigures;
import io.quorummq.core.management.Inventory.ConsumerFigures;
import io.quorummq.core.management.Inventory.QueueFigures;
import io.quorummq.core.management.Inventory.TopicFigures;
import io.quorummq.core.tenant.TenantName;
import java.util.List;

/** A tenant's view of the inventory, which uses the tenant's own names instead of addresses. */
public record TenantInventory(Inventory byAddress, TenantName tenant) implements Inventory {
    @Override
    public long now() {
        return byAddress.now();
    }

    @Override
    public List<QueueFigures> queues() {
        return byAddress.queues().stream()
                .map(queue -> new QueueFigures(
                        queue.definition().renamed(tenant::nameOf),
                        queue.id(),
                        queue.isGoverned(),
                        queue.isDurable(),
                        queue.counts()))
                .toList();
    }

    @Override
    public List<TopicFigures> topics() {
        return byAddress.topics().stream()
                .map(topic -> new TopicFigures(
                        tenant.nameOf(topic.name()),
                        topic.id(),
                        topic.subscriptions(),
                        topic.published(),
                        topic.counts()))
                .toList();
    }

    @Override
    public List<ConnectionFigures> connections() {
        return byAddress.connections();
    }

    @Override
    public List<ConsumerFigures> consumers(String queue) {
        return byAddress.consumers(tenant.addressOf(queue));
    }
}
