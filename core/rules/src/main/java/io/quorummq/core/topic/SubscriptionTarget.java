/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.message.QueueName;
import java.net.URI;
import java.util.Optional;

/** The destination to which a subscription delivers its messages. */
public sealed interface SubscriptionTarget {
    /** Returns the endpoint as CMQ reports it. */
    String endpoint();

    /** Returns the retry policy, which CMQ calls {@code notifyStrategy}. */
    RetryPolicy retries();

    /** Returns the queue that receives the subscription's messages or its dead letters, if there is one. */
    default Optional<QueueName> referencedQueue() {
        return this instanceof HttpTarget http ? http.deadLetterQueue() : Optional.of(((QueueTarget) this).queue());
    }

    /**
     * A target that copies each message into a queue as a new message.
     *
     * @param retries only stored and reported; the copy is part of the publish, so it is never retried
     */
    record QueueTarget(QueueName queue, RetryPolicy retries) implements SubscriptionTarget {
        /** Creates a target with the default retry policy. */
        public QueueTarget(QueueName queue) {
            this(queue, RetryPolicy.EXPONENTIAL_DECAY_RETRY);
        }

        @Override
        public String endpoint() {
            return queue.value();
        }
    }

    /**
     * A target that posts each message to a URL.
     *
     * @param deadLetterQueue the queue for messages that the endpoint has not accepted after the last retry
     * @param signatureKey the key with which each request is signed; requests are unsigned without one
     * @param ordered whether each message waits until the previous one was accepted, dead-lettered or discarded
     * @param includeMetadata whether requests also carry the header fields and properties of the message
     */
    record HttpTarget(
            URI uri,
            RetryPolicy retries,
            ContentFormat format,
            Optional<QueueName> deadLetterQueue,
            Optional<SignatureKey> signatureKey,
            boolean ordered,
            boolean includeMetadata)
            implements SubscriptionTarget {
        /** Creates a target that receives messages in any order and without their metadata. */
        public HttpTarget(
                URI uri,
                RetryPolicy retries,
                ContentFormat format,
                Optional<QueueName> deadLetterQueue,
                Optional<SignatureKey> signatureKey) {
            this(uri, retries, format, deadLetterQueue, signatureKey, false, false);
        }

        @Override
        public String endpoint() {
            return uri.toString();
        }
    }
}
