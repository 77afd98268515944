/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.message.selector.PredicateMessageFilter;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.apache.activemq.artemis.core.server.impl.QueueManagerImpl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies {@code purge-on-no-consumers} to a queue with HTTP receivers. Such a receiver is a consumer only while it waits, so
 * Artemis would purge the messages that it has just leased.
 */
record UnusedQueuePurge(GateQueue queue) implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(UnusedQueuePurge.class);

    /** Replaces the task that Artemis runs when the last consumer has left. */
    static void install(GateQueue queue) {
        if (queue.getConsumersRefCount() instanceof QueueManagerImpl consumers
                && !(consumers.getTask() instanceof UnusedQueuePurge)) {
            consumers.setTask(new UnusedQueuePurge(queue));
        }
    }

    /** Must be called when leases have ended, because their messages were spared. */
    static void afterLeases(GateQueue queue) {
        if (queue.isPurgeOnNoConsumers() && queue.getConsumersRefCount() instanceof QueueManagerImpl consumers) {
            install(queue);
            consumers.check();
        }
    }

    @Override
    public void run() {
        if (!queue.isPurgeOnNoConsumers() || queue.isClosed()) {
            return;
        }
        // The next receiver may arrive meanwhile, and with it new messages.
        var unwanted = new PredicateMessageFilter(
                message -> queue.getConsumerCount() == 0 && !queue.table().isLeased(message.getMessageID()));
        try {
            queue.deleteMatchingReferences(QueueImpl.DEFAULT_FLUSH_LIMIT, unwanted, AckReason.KILLED);
        } catch (Exception e) {
            LOG.warn("Failed to purge queue {}, which has no consumers. It keeps its messages.", queue.getName(), e);
        }
    }
}
