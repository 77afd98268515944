/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.message.QueueName;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Defines when a message is moved to a dead-letter queue, and to which queue. A missing queue or receive count comes from
 * the address settings.
 *
 * @param maxAge the time after being enqueued at which a message is dead-lettered
 */
public record DeadLetterPolicy(Optional<QueueName> target, OptionalInt maxReceiveCount, Optional<Duration> maxAge) {
    /** Returns CMQ's policy 0. */
    public static DeadLetterPolicy byReceiveCount(QueueName target, int maxReceiveCount) {
        return new DeadLetterPolicy(Optional.of(target), OptionalInt.of(maxReceiveCount), Optional.empty());
    }

    /** Returns CMQ's policy 1. */
    public static DeadLetterPolicy byAge(QueueName target, Duration maxAge) {
        return new DeadLetterPolicy(Optional.of(target), OptionalInt.empty(), Optional.of(maxAge));
    }

    /** Returns whether the policy has both a queue and a limit, as CMQ requires. */
    public boolean isComplete() {
        return target.isPresent() && (maxReceiveCount.isPresent() || maxAge.isPresent());
    }

    DeadLetterPolicy withTarget(QueueName other) {
        return new DeadLetterPolicy(Optional.of(other), maxReceiveCount, maxAge);
    }
}
