/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.QueueName;

/**
 * The constraints that a governed queue (one created or configured through the CMQ API) places on every message sent to
 * it over any protocol. A limit that has not been set does not apply, and a queue that CMQ does not govern has no
 * constraints. The methods are pure functions that read no clock and no counter.
 */
public record SendRules(QueueName queue, boolean governed, int maxMessageBytes, long maxMessages) {
    /** Returns the rules for the queue's current attributes. */
    public static SendRules of(QueueRecord queue) {
        return new SendRules(
                queue.name(),
                queue.governed(),
                queue.attributes().maxMessageBytes(),
                queue.attributes().maxMessages());
    }

    /** Returns whether the size of a body is limited. */
    public boolean limitsSize() {
        return governed && maxMessageBytes != QueueAttributes.NO_LIMIT;
    }

    /** Rejects a body that is larger than the queue's maxMsgSize with 4400/10230. */
    public void checkSize(long bodyBytes) {
        if (limitsSize() && bodyBytes > maxMessageBytes) {
            throw CmqError.MESSAGE_TOO_LARGE.because(
                    "message bytes", bodyBytes, "at most " + maxMessageBytes + " in queue " + queue);
        }
    }

    /** Returns whether the queue's maxMsgHeapNum allows adding the messages. */
    public boolean hasRoom(long messagesKept, int messagesAdded) {
        return !governed || maxMessages == QueueAttributes.NO_LIMIT || messagesKept + messagesAdded <= maxMessages;
    }

    /** Fails with 4410/10240 if adding the messages would exceed the queue's maxMsgHeapNum. */
    public void checkCapacity(long messagesKept, int messagesAdded) {
        if (!hasRoom(messagesKept, messagesAdded)) {
            throw CmqError.TOO_MANY_MESSAGES.because(
                    "messages", messagesKept, "at most " + maxMessages + " in queue " + queue);
        }
    }
}
