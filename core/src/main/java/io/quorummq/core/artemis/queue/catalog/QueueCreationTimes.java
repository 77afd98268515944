/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.artemis.extension.KeyValueRecords.Label;
import io.quorummq.core.artemis.extension.UnreadableItems;
import java.time.Instant;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists the creation time of durable queues, regardless of the protocol that created them. Artemis only knows when a
 * queue was last loaded.
 */
public final class QueueCreationTimes implements EnginePart, ActiveMQServerQueuePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(QueueCreationTimes.class);

    private final KeyValueRecords records;

    public QueueCreationTimes(ActiveMQServer server, UnreadableItems unreadable) {
        this.records = new KeyValueRecords("quorummq.created", server::getStorageManager, unreadable);
    }

    /** Returns the creation time of a queue, or the engine's start time if none was recorded for it. */
    Instant of(Queue queue) {
        var label = new Label(queue.getName().toString(), "creation-time");
        return Instant.ofEpochMilli(records.find(key(queue), label, Long::valueOf, queue::getCreatedTimestamp)
                .orElseGet(queue::getCreatedTimestamp));
    }

    /** Must be called when the queue's attributes have been stored, because they include its creation time. */
    void superseded(Queue queue) {
        records.endReport(key(queue));
    }

    /**
     * Stores the creation time. Blocking is acceptable, because this thread has just waited for the queue itself to be
     * stored.
     */
    @Override
    public void afterCreateQueue(Queue queue) {
        if (!queue.isDurable()
                || queue.isInternalQueue()
                || InternalQueues.of(queue.getName()).isPresent()) {
            return;
        }
        try {
            records.store(key(queue), Long.toString(queue.getCreatedTimestamp()));
        } catch (Exception e) {
            LOG.warn(
                    "Failed to store the creation time of queue {}; after a restart, the startup time will be"
                            + " reported instead",
                    queue.getName(),
                    e);
        }
    }

    @Override
    public void afterDestroyQueue(
            Queue queue,
            SimpleString address,
            SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress) {
        try {
            records.delete(key(queue));
        } catch (Exception e) {
            LOG.warn(
                    "Failed to delete the stored creation time of deleted queue {}; the record remains in the journal",
                    queue.getName(),
                    e);
        }
    }

    private static String key(Queue queue) {
        return Long.toString(queue.getID());
    }
}
