/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.message.QueueName;
import java.time.Duration;

/** Defines when a message is moved to a dead-letter queue, and to which queue. */
public sealed interface DeadLetterPolicy {
    /** Returns the name of the dead-letter queue. */
    QueueName target();

    /** Returns the same policy with a different dead-letter queue. */
    DeadLetterPolicy withTarget(QueueName other);

    /**
     * CMQ's policy 0, which dead-letters a message that was received {@code maxReceiveCount} times (1 to 1000) without
     * being deleted.
     */
    record ByReceiveCount(QueueName target, int maxReceiveCount) implements DeadLetterPolicy {
        @Override
        public DeadLetterPolicy withTarget(QueueName other) {
            return new ByReceiveCount(other, maxReceiveCount);
        }
    }

    /**
     * CMQ's policy 1, which dead-letters a message that is not deleted within {@code maxTimeToLive} (300 to 43200 s) of
     * being enqueued.
     */
    record ByAge(QueueName target, Duration maxTimeToLive) implements DeadLetterPolicy {
        @Override
        public DeadLetterPolicy withTarget(QueueName other) {
            return new ByAge(other, maxTimeToLive);
        }
    }
}
