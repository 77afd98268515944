/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.quorummq.core.management.ActivityHistory;
import io.quorummq.core.management.AddressConfiguration;
import io.quorummq.core.management.DeliveryStatus;
import io.quorummq.core.management.Inventory;
import io.quorummq.core.management.Inventory.ConnectionSummary;
import io.quorummq.core.management.Inventory.ConsumerSummary;
import io.quorummq.core.management.Inventory.QueueSummary;
import io.quorummq.core.management.Inventory.TopicSummary;
import io.quorummq.core.management.QueueDefinition;
import io.quorummq.core.management.QueueStatistics;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** An inventory that contains only the given queues, with its clock fixed at one minute after the epoch. */
record FixedInventory(List<QueueSummary> queues) implements Inventory {
    /** Returns a queue that is not a CMQ queue and whose oldest message is thirty seconds old. */
    static QueueSummary queue(String name, long visible) {
        return new QueueSummary(
                new QueueDefinition(name, name, QueueDefinition.Kind.QUEUE, "", "", false, false, -1),
                "",
                false,
                true,
                new QueueStatistics(visible, 0, 0, 0, 2, 30_000, 7, 4, 0, 3, false),
                new DeliveryStatus(true, 0, 15_000, 1, 6, 7),
                Duration.ofSeconds(40));
    }

    @Override
    public long now() {
        return 60_000;
    }

    @Override
    public List<TopicSummary> topics() {
        return List.of();
    }

    @Override
    public List<ActivityHistory.Sample> history() {
        return List.of();
    }

    @Override
    public List<ActivityHistory.Sample> history(String queue) {
        return List.of();
    }

    @Override
    public AddressConfiguration configuration(String address) {
        return new AddressConfiguration(List.of(), List.of());
    }

    @Override
    public List<ConnectionSummary> connections() {
        return List.of();
    }

    @Override
    public List<ConsumerSummary> consumers(String queue) {
        return List.of();
    }

    @Override
    public Set<String> configuredNames() {
        return Set.of();
    }
}
