/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.QueueRetryPolicy;
import io.quorummq.core.message.NameRules;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The inventory under {@code strict-names}. Queues and topics with extended names have no ID in it, which tells the
 * console and the command line that CMQ actions reject them.
 */
public record StrictNamesInventory(Inventory all) implements Inventory {
    @Override
    public long now() {
        return all.now();
    }

    @Override
    public List<QueueSummary> queues() {
        return withoutExtendedIds(all.queues());
    }

    @Override
    public List<QueueSummary> queuesNamed(String name) {
        return withoutExtendedIds(all.queuesNamed(name));
    }

    private static List<QueueSummary> withoutExtendedIds(List<QueueSummary> queues) {
        return queues.stream()
                .map(queue -> NameRules.isCmqName(queue.name())
                        ? queue
                        : new QueueSummary(
                                queue.definition(),
                                "",
                                false,
                                queue.isDurable(),
                                queue.counts(),
                                queue.delivery(),
                                queue.retention()))
                .toList();
    }

    @Override
    public Optional<QueueBalance> balance(String queue) {
        return all.balance(queue);
    }

    @Override
    public Optional<Long> storedBytes(String queue) {
        return all.storedBytes(queue);
    }

    @Override
    public Optional<QueueRetryPolicy> retryPolicy(String queue) {
        return all.retryPolicy(queue);
    }

    @Override
    public Optional<QueueRetryPolicy> configuredRetryPolicy(String queue) {
        return all.configuredRetryPolicy(queue);
    }

    @Override
    public Optional<Integer> quarantined(String queue) {
        return all.quarantined(queue);
    }

    @Override
    public List<TopicSummary> topics() {
        return all.topics().stream()
                .map(StrictNamesInventory::withoutExtendedId)
                .toList();
    }

    @Override
    public Optional<TopicSummary> topic(String name) {
        return all.topic(name).map(StrictNamesInventory::withoutExtendedId);
    }

    private static TopicSummary withoutExtendedId(TopicSummary topic) {
        return NameRules.isCmqName(topic.name())
                ? topic
                : new TopicSummary(topic.name(), "", topic.subscriptions(), topic.published(), topic.counts());
    }

    @Override
    public List<ActivityHistory.Sample> history() {
        return all.history();
    }

    @Override
    public List<ActivityHistory.Sample> history(String queue) {
        return all.history(queue);
    }

    @Override
    public AddressConfiguration configuration(String address) {
        return all.configuration(address);
    }

    @Override
    public List<ConnectionSummary> connections() {
        return all.connections();
    }

    @Override
    public List<ConsumerSummary> consumers(String queue) {
        return all.consumers(queue);
    }

    @Override
    public Set<String> configuredNames() {
        return all.configuredNames();
    }
}
