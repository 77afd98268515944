/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.feature.trace.TracedTopics;
import io.quorummq.core.topic.Target;
import io.quorummq.core.topic.TopicName;
import java.util.Map;
import java.util.TreeMap;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;

/** Provides message tracing with information about topics and their subscriptions. */
record TopicsOfTraces(TopicCatalog catalog, Subscriptions subscriptions) implements TracedTopics {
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
    public Map<String, String> queuesFor(SimpleString address, Message message) {
        var labels = Labels.of(message);
        var queues = new TreeMap<String, String>();
        for (var subscription :
                subscriptions.of(TopicName.at(address.toString()).orElseThrow())) {
            if (subscription.target() instanceof Target.OfQueue target
                    && subscription.filter().matches(labels.tags(), labels.routingKey())) {
                queues.put(subscription.name().value(), target.queue().value());
            }
        }
        return queues;
    }
}
