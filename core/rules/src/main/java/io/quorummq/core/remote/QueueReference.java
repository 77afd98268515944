/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.remote;

import io.quorummq.core.message.QueueName;
import java.util.Optional;

/**
 * A dead-letter policy or a subscription that delivers messages to a queue.
 *
 * @param referrer the name of the queue that has the policy, or a description of the subscription
 * @param referrerId the ID of that queue or subscription
 * @param isVisible whether the caller may see the referrer, if it is a qualified queue, whose address only its shard knows
 */
public record QueueReference(
        Kind kind, QueueName target, String referrer, String referrerId, Optional<Boolean> isVisible) {
    /** The way in which messages reach the target. */
    public enum Kind {
        DEAD_LETTERS_OF_QUEUE,
        DEAD_LETTERS_OF_SUBSCRIPTION,
        SUBSCRIPTION
    }
}
