/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.remote;

import io.quorummq.core.message.QueueName;
import io.quorummq.core.topic.SubscriptionName;
import io.quorummq.core.topic.TopicName;
import java.util.Optional;

/**
 * A dead-letter policy or a subscription that delivers messages to a queue.
 *
 * @param referrer the name of the queue that has the policy, or a description of the subscription
 * @param referrerId the ID of that queue or subscription
 * @param isVisible whether the caller may see the referrer, if it is a qualified queue, whose address only its shard knows
 * @param subscriber the names of a referrer that is a subscription, unless its shard runs release 0.5.0
 */
public record QueueReference(
        Kind kind,
        QueueName target,
        String referrer,
        String referrerId,
        Optional<Boolean> isVisible,
        Optional<Subscriber> subscriber) {
    /** The names of a subscription and its topic. */
    public record Subscriber(TopicName topic, SubscriptionName name) {}

    /** The way in which messages reach the target. */
    public enum Kind {
        DEAD_LETTERS_OF_QUEUE,
        DEAD_LETTERS_OF_SUBSCRIPTION,
        SUBSCRIPTION
    }
}
