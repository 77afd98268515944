/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import io.quorummq.core.artemis.extension.CmqResourceIds;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.GateQueueRegistry;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueRecord;
import java.time.Duration;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the CMQ attributes of queues. The attributes are applied before a queue handles its first message. */
public final class QueueRecords implements EnginePart, ActiveMQServerQueuePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(QueueRecords.class);

    private final KeyValueRecords records;
    private final GateQueueRegistry queues;
    private final QueueCreationTimes creationTimes;

    public QueueRecords(ActiveMQServer server, GateQueueRegistry queues, QueueCreationTimes creationTimes) {
        this.records = new KeyValueRecords("quorummq.queue", server::getStorageManager);
        this.queues = queues;
        this.creationTimes = creationTimes;
    }

    @Override
    public void load() {
        queues.all().forEach(this::of);
    }

    /**
     * Returns the CMQ record of a queue, or empty if the queue is not visible to CMQ callers. The record is read from
     * the store once and then cached on the queue.
     */
    public Optional<QueueRecord> of(GateQueue queue) {
        if (!QueueLookup.isShared(queue)) {
            return Optional.empty();
        }
        var known = queue.rules().record();
        if (known.isPresent()) {
            return known;
        }
        var name = QueueAddress.nameOf(queue.getName()).orElseThrow();
        var id = idOf(queue);
        var read = records.find(queue.getName().toString())
                .map(stored -> QueueRecordJson.read(name, id, stored))
                .orElseGet(() -> {
                    var created = creationTimes.of(queue);
                    return new QueueRecord(name, id, QueueAttributes.UNSET, false, created, created);
                });
        queue.apply(read);
        return Optional.of(read);
    }

    /** Returns how long the named queue retains consumed messages for replay. */
    public Duration rewindOf(SimpleString queue) {
        return records.find(queue.toString())
                .flatMap(stored -> QueueAddress.nameOf(queue).map(name -> QueueRecordJson.read(name, "", stored)))
                .map(record -> record.attributes().rewind())
                .orElse(Duration.ZERO);
    }

    /** Returns the queue id that CMQ callers see. */
    public static String idOf(GateQueue queue) {
        return CmqResourceIds.of("queue-", queue.getID());
    }

    /** Stores the record and returns when it is durable. */
    public void store(QueueRecord queue) throws Exception {
        records.store(QueueAddress.of(queue.name()).toString(), QueueRecordJson.write(queue));
    }

    /**
     * Applies the stored attributes to a new queue. Artemis may auto-delete an unused JMS queue and recreate it for the
     * next message, and its attributes must apply immediately rather than only after the first CMQ call.
     */
    @Override
    public void afterCreateQueue(Queue queue) {
        if (queue instanceof GateQueue gate) {
            of(gate);
        }
    }

    /**
     * Deletes the stored attributes, because a later queue with the same name is a different queue. The attributes are
     * kept if Artemis only auto-deleted the queue because it was unused.
     */
    @Override
    public void afterDestroyQueue(
            Queue queue,
            SimpleString address,
            SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress) {
        if (!QueueLookup.isShared(queue) || DeletionRules.isAutoDelete(queue, checkConsumerCount, autoDeleteAddress)) {
            return;
        }
        try {
            records.delete(queue.getName().toString());
        } catch (Exception e) {
            LOG.warn(
                    "Failed to delete the stored attributes of deleted queue {}; they remain in the journal",
                    queue.getName(),
                    e);
        }
    }
}
