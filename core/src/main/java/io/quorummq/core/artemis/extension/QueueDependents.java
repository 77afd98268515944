/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;

/**
 * A plugin whose {@code beforeDestroyQueue} changes what depends on the queue, instead of deciding whether it may be deleted.
 * That work is also due when a queue is removed with its address, for which Artemis calls no queue plugin.
 */
public interface QueueDependents extends ActiveMQServerQueuePlugin {
    /** Does for a queue that has been removed with its address what this plugin would have done before its deletion. */
    default void afterForcedRemoval(Queue queue) throws ActiveMQException {
        beforeDestroyQueue(queue, null, false, true, false);
    }
}
