/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;

/**
 * Counts a queue's messages for users and limits. Artemis omits a message until the queue's own thread has added it to
 * the list, which can be after its send was confirmed.
 */
public final class MessageCount {
    private MessageCount() {}

    /** Adds the messages that have arrived, and counts all. This takes the queue's monitor. */
    public static long of(Queue queue) {
        synchronized (queue) {
            long before;
            do {
                before = queue.getPendingMessageCount();
                queue.flushIntermediateReferences();
            } while (queue.getPendingMessageCount() - before > QueueImpl.MAX_DELIVERIES_IN_LOOP);
            return queue.getMessageCount();
        }
    }
}
