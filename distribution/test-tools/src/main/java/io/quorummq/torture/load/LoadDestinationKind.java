/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

/** The kinds of destinations that the fault-injection test sends to. */
public enum LoadDestinationKind {
    QUEUES,
    /** A topic with subscriptions of every kind, published to in large transactions and batches. */
    TOPIC,
    /** Both queues and the topic, as if used by independent applications. */
    ALL,
    /** Only the destinations of the {@link ApplicationLoad}, which otherwise runs at a low rate beside the others. */
    APPLICATIONS;

    public boolean hasQueues() {
        return this == QUEUES || this == ALL;
    }

    boolean hasTopic() {
        return this == TOPIC || this == ALL;
    }
}
