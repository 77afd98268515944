/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.survey;

import io.quorummq.core.artemis.part.QueueAddress;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;

/**
 * A stored queue of the old broker.
 *
 * @param isForCmq whether CMQ callers are going to see it: they know no subscriptions, and not every name
 */
public record OldQueue(String name, String address, Kind kind, boolean isForCmq, long messages) {
    /** What it is for. */
    public enum Kind {
        QUEUE,
        /** Of a topic. */
        SUBSCRIPTION,
        /** Of the broker's own. */
        INTERNAL
    }

    /** What holds messages on their way to another broker of the old cluster is named like this. */
    private static final String FORWARDING = "$.artemis.internal.sf.";

    static OldQueue of(QueueConfiguration queue, long messages) {
        var isTopic = queue.getRoutingType() == RoutingType.MULTICAST;
        var isInternal = Boolean.TRUE.equals(queue.isInternal())
                || queue.getName().toString().startsWith("$");
        return new OldQueue(
                queue.getName().toString(),
                queue.getAddress().toString(),
                isInternal ? Kind.INTERNAL : isTopic ? Kind.SUBSCRIPTION : Kind.QUEUE,
                !isInternal
                        && !isTopic
                        && queue.getName().equals(queue.getAddress())
                        && !Boolean.TRUE.equals(queue.isLastValue())
                        && queue.getLastValueKey() == null
                        && QueueAddress.nameOf(queue.getName())
                                .filter(named -> named.tenant().isDefault())
                                .isPresent(),
                messages);
    }

    /** Whether its messages are for another broker of the old cluster. */
    public boolean isForNeighbour() {
        return name.startsWith(FORWARDING);
    }
}
