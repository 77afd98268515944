/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import java.time.Instant;

/**
 * A message returned by a receive call.
 *
 * @param receiptHandle the handle with which the message can be deleted until {@code nextVisible}
 * @param deadLetterSource the queue that dead-lettered the message, or an empty string if it was not dead-lettered
 * @param deadLetterReason a short description of why the message was dead-lettered
 */
public record ReceivedMessage(
        String msgId,
        String receiptHandle,
        String body,
        Instant enqueued,
        Instant firstDequeued,
        Instant nextVisible,
        int dequeueCount,
        String deadLetterSource,
        String deadLetterReason) {
    /** Creates a message that was not dead-lettered. */
    public ReceivedMessage(
            String msgId,
            String receiptHandle,
            String body,
            Instant enqueued,
            Instant firstDequeued,
            Instant nextVisible,
            int dequeueCount) {
        this(msgId, receiptHandle, body, enqueued, firstDequeued, nextVisible, dequeueCount, "", "");
    }
}
