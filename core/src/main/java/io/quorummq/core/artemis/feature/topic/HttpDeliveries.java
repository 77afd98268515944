/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.topic.PushStatus;
import io.quorummq.core.topic.TopicBroker;
import java.util.concurrent.CompletionStage;
import org.apache.activemq.artemis.core.server.Queue;

/** The deliveries from the queues of HTTP subscriptions to their endpoints. */
public interface HttpDeliveries {
    /** Starts the deliveries from a queue, unless they have started. */
    void open(GateQueue pushQueue);

    PushStatus status(Queue pushQueue);

    /** Works like {@link TopicBroker#retry}. */
    CompletionStage<Long> retry(Queue pushQueue);
}
