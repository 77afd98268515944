/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.trace;

import io.quorummq.core.message.QueueName;
import java.util.Map;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;

/** The information about topics that message tracing needs. */
public interface TracedTopics {
    /** Returns whether the address is a topic with tracing enabled. */
    boolean isTraced(SimpleString address);

    /** Returns the user-visible name of the subscription that owns the given queue. */
    String subscriptionOf(SimpleString queue);

    /** Returns the queues that get a copy of the message from the topic at this address, keyed by subscription name. */
    Map<String, QueueName> queuesFor(SimpleString address, Message message);
}
