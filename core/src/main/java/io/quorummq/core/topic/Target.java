/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.message.QueueName;
import java.net.URI;
import java.util.Optional;

/** Where the messages of a subscription go. */
public sealed interface Target {
    /** What CMQ calls the endpoint. */
    String endpoint();

    /** CMQ's {@code notifyStrategy}. */
    RetryPolicy retries();

    /**
     * Each message becomes a new one of this queue.
     *
     * @param retries only stored and reported: the copy is part of the publish, so it is never retried
     */
    record OfQueue(QueueName queue, RetryPolicy retries) implements Target {
        /** With the default policy. */
        public OfQueue(QueueName queue) {
            this(queue, RetryPolicy.EXPONENTIAL_DECAY_RETRY);
        }

        @Override
        public String endpoint() {
            return queue.value();
        }
    }

    /**
     * Each message is posted to this address.
     *
     * @param deadLetterQueue takes what the endpoint did not take in the end
     * @param signatureKey what each request is signed with; not signed without one
     * @param ordered whether each message waits until the one before it was taken or given up
     */
    record OfHttp(
            URI uri,
            RetryPolicy retries,
            ContentFormat format,
            Optional<QueueName> deadLetterQueue,
            Optional<SignatureKey> signatureKey,
            boolean ordered)
            implements Target {
        /** Gets its messages as fast as it takes them, in any order. */
        public OfHttp(
                URI uri,
                RetryPolicy retries,
                ContentFormat format,
                Optional<QueueName> deadLetterQueue,
                Optional<SignatureKey> signatureKey) {
            this(uri, retries, format, deadLetterQueue, signatureKey, false);
        }

        @Override
        public String endpoint() {
            return uri.toString();
        }
    }
}
