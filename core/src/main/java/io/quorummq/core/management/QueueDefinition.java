/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import java.util.function.UnaryOperator;

/**
 * What a queue of any name is, as JMS and broker.xml make them; texts are empty for none.
 *
 * @param address where its messages are sent to: its own name, or the topic of a subscription
 * @param maxConsumers -1 for any number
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
    /** Whom it serves. */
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
