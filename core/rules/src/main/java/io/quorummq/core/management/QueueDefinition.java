/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import java.util.function.UnaryOperator;

/**
 * The definition of a queue with any name, as JMS and broker.xml can create it. An empty string means that a setting is
 * absent.
 *
 * @param address the address to which its messages are sent: its own name, or the topic of a subscription
 * @param maxConsumers the maximum number of consumers, or -1 for no limit
 */
public record QueueDefinition(
        String name,
        String address,
        Kind kind,
        String filter,
        String lastValueKey,
        boolean isNonDestructive,
        boolean isExclusive,
        int maxConsumers) {
    /** The purpose of a queue. */
    public enum Kind {
        QUEUE,
        SUBSCRIPTION,
        TEMPORARY
    }

    QueueDefinition renamed(UnaryOperator<String> names) {
        return new QueueDefinition(
                names.apply(name),
                names.apply(address),
                kind,
                filter,
                lastValueKey,
                isNonDestructive,
                isExclusive,
                maxConsumers);
    }
}
