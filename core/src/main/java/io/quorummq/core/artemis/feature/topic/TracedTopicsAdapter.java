/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.queue.trace.TracedTopics;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.topic.SubscriptionTarget;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;

/** Provides message tracing with information about topics and their subscriptions. */
record TracedTopicsAdapter(TopicCatalog catalog, SubscriptionManager subscriptions) implements TracedTopics {
    @Override
    public boolean isTraced(SimpleString address) {
        return catalog.isTraced(address);
    }

    @Override
    public String subscriptionOf(SimpleString queue) {
        return InternalQueues.PUSH
                .id(queue)
                .flatMap(subscriptions::find)
                .map(subscription -> subscription.name().value())
                .orElseGet(queue::toString);
    }

    @Override
    public Map<String, QueueName> queuesFor(SimpleString address, Message message) {
        var labels = MessageLabels.of(message);
        var queues = new TreeMap<String, QueueName>();
        var all = catalog.storedAt(address)
                .map(topic -> subscriptions.of(topic.name()))
                .orElse(List.of());
        for (var subscription : all) {
            if (subscription.target() instanceof SubscriptionTarget.QueueTarget target
                    && subscription.filter().matches(labels.tags(), labels.routingKey())) {
                queues.put(subscription.name().value(), target.queue());
            }
        }
        return queues;
    }
}
