/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.push;

import io.quorummq.core.topic.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * What waits to be posted to the endpoint of one subscription. The lease of a message is the memory of its attempts: the next leader
 * goes on counting. A stage that completes normally means that the effect is durable; no method blocks.
 */
public interface PushQueue {
    /** The subscription as it is now. */
    Subscription subscription();

    /** The id of the credential that made its topic; empty for a topic of JMS or AMQP. */
    String topicOwner();

    /** Whether the subscription has ended or this node is no longer the leader. */
    boolean isClosed();

    /**
     * Waits until there are messages, and takes up to {@code most} of them under a lease of this long. None means that no more will
     * come: the subscription has ended, or this node leads no longer.
     */
    CompletionStage<List<PushMessage>> take(int most, Duration lease);

    /** The endpoint has taken the message. */
    CompletionStage<Void> delete(PushMessage message);

    /** The endpoint has not taken the message, which comes again after this delay. */
    CompletionStage<Void> postpone(PushMessage message, Duration delay);

    /** The message was not posted at all: it comes again at once, and this attempt does not count. */
    CompletionStage<Void> giveBack(PushMessage message);

    /** The endpoint has asked for a pause. The message returns to its place in the queue, and this attempt does not count. */
    CompletionStage<Void> releaseThrottled(PushMessage message);

    /**
     * The endpoint did not take the message in the end. It goes to the dead-letter queue of the subscription, else to the dead-letter
     * address of {@code broker.xml}; without either it is deleted.
     */
    CompletionStage<Void> giveUp(PushMessage message);
}
