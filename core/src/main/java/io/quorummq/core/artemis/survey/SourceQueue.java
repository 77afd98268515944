/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.survey;

import io.quorummq.core.message.QueueName;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;

/**
 * A durable queue of an Artemis broker that is being imported.
 *
 * @param isForCmq whether CMQ callers will see the queue; they cannot see subscriptions or queues with unsupported
 *     names
 */
public record SourceQueue(String name, String address, Kind kind, boolean isForCmq, long messages) {
    /** The purpose of a queue. */
    public enum Kind {
        QUEUE,
        /** A subscription to a topic. */
        SUBSCRIPTION,
        /** A queue that the broker uses internally. */
        INTERNAL
    }

    /** The name prefix of the store-and-forward queues, which hold messages for other brokers of the source cluster. */
    private static final String FORWARDING = "$.artemis.internal.sf.";

    static SourceQueue of(QueueConfiguration queue, long messages) {
        var isTopic = queue.getRoutingType() == RoutingType.MULTICAST;
        var isInternal = Boolean.TRUE.equals(queue.isInternal())
                || queue.getName().toString().startsWith("$");
        return new SourceQueue(
                queue.getName().toString(),
                queue.getAddress().toString(),
                isInternal ? Kind.INTERNAL : isTopic ? Kind.SUBSCRIPTION : Kind.QUEUE,
                !isInternal
                        && !isTopic
                        && !Boolean.TRUE.equals(queue.isLastValue())
                        && queue.getLastValueKey() == null
                        && QueueName.isValid(queue.getName().toString()),
                messages);
    }

    /** Returns whether the queue holds messages for another broker of the source cluster. */
    public boolean isStoreAndForward() {
        return name.startsWith(FORWARDING);
    }
}
