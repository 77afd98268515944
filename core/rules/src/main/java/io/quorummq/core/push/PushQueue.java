/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.push;

import io.quorummq.core.topic.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The messages that wait to be posted to the endpoint of one subscription. A message's lease stores its attempt count,
 * so the next leader continues counting. No method blocks, and a stage that completes normally means that the effect is
 * durable.
 */
public interface PushQueue {
    /** Returns the current state of the subscription. */
    Subscription subscription();

    /**
     * Returns the ID of the credential that created the topic, or an empty string for a topic created over JMS or AMQP.
     */
    String topicOwner();

    /** Registers the component that posts the messages, so that the broker can report its status. */
    void attach(PushDelivery delivery);

    /** Returns whether the subscription has been deleted or this node is no longer the leader. */
    boolean isClosed();

    /**
     * Waits for messages and leases up to {@code most} of them for the given time. An empty result means that no more
     * will come, because the subscription has been deleted or this node is no longer the leader.
     */
    CompletionStage<List<PushMessage>> take(int most, Duration lease);

    /** Deletes a message that the endpoint has accepted. */
    CompletionStage<Void> delete(PushMessage message);

    /** Schedules a message that the endpoint did not accept for redelivery after the given delay. */
    CompletionStage<Void> postpone(PushMessage message, Duration delay);

    /**
     * Releases a message that was not posted at all. It is redelivered immediately, and this attempt does not count.
     */
    CompletionStage<Void> releaseUnattempted(PushMessage message);

    /**
     * Releases a message after the endpoint has asked for a pause. The message returns to its position in the queue,
     * and this attempt does not count.
     */
    CompletionStage<Void> releaseThrottled(PushMessage message);

    /**
     * Dead-letters a message after its last attempt has failed. The message goes to the subscription's dead-letter
     * queue, or else to the dead-letter address in {@code broker.xml}. If there is neither, it is deleted.
     */
    CompletionStage<Void> deadLetter(PushMessage message);
}
