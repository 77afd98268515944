/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.trace;

import java.util.Map;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;

/** What traces need to know of topics. */
public interface TracedTopics {
    /** Whether there is a topic with a trace at this address. */
    boolean isTraced(SimpleString address);

    /** What users call the subscription whose queue has this name. */
    String subscriptionOf(SimpleString queue);

    /** The queues that get a copy of the message from the topic at this address, by the names of their subscriptions. */
    Map<String, String> queuesFor(SimpleString address, Message message);
}
