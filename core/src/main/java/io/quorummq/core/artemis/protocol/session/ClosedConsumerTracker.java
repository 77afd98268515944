/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import java.util.ArrayDeque;
import java.util.Deque;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.Queue;

/**
 * Remembers the durable queues whose consumers a session has just closed.
 *
 * <p>Up to version 2.55, Artemis' JMS client treats {@code TOPIC::QUEUE} as a private subscription and deletes the
 * queue right after it has closed the consumer. To unsubscribe or to change a subscription, it always queries the queue
 * before it deletes it. The query is the only difference that the broker can see.
 */
final class ClosedConsumerTracker {
    /** More than one entry is needed only if several threads close consumers of the same session at once. */
    private static final int QUEUES_MAX = 16;

    private final Deque<SimpleString> queues = new ArrayDeque<>(1);

    synchronized void closed(Queue queue) {
        if (queue.isDurable() && !queue.isTemporary()) {
            queues.remove(queue.getName());
            queues.addLast(queue.getName());
            if (queues.size() > QUEUES_MAX) {
                queues.removeFirst();
            }
        }
    }

    synchronized void queried(SimpleString queue) {
        queues.remove(queue);
    }

    /** Returns whether a JMS client's request to delete this queue is only a side effect of closing its consumer. */
    synchronized boolean explainsDeletionOf(SimpleString queue) {
        return queues.contains(queue);
    }
}
