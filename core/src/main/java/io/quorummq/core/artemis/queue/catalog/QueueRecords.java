/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import io.quorummq.core.artemis.extension.CmqResourceIds;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.artemis.extension.KeyValueRecords.Label;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.GateQueueRegistry;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.tenant.TenantName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.stream.Stream;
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

    /** Cannot occur in a name. */
    private static final String TENANT_SEPARATOR = "::";

    /** Cannot occur in a name either. */
    private static final String ADDRESS_SEPARATOR = "\n";

    private static final String ITEM = "queue-attributes";

    /** Stands in for unreadable attributes. It deletes nothing that they might keep, including messages for replay. */
    private static final QueueAttributes KEEP_ALL =
            QueueAttributes.UNSET.with(QueueAttribute.REWIND, QueueAttribute.RETENTION.max());

    private final KeyValueRecords records;
    private final QueueLookup lookup;
    private final GateQueueRegistry queues;
    private final QueueCreationTimes creationTimes;

    public QueueRecords(
            ActiveMQServer server,
            GateQueueRegistry queues,
            QueueCreationTimes creationTimes,
            UnreadableItems unreadable) {
        this.records = new KeyValueRecords("quorummq.queue", server::getStorageManager, unreadable);
        this.lookup = new QueueLookup(server, queues);
        this.queues = queues;
        this.creationTimes = creationTimes;
    }

    @Override
    public void load() {
        queues.loaded().forEach(this::of);
    }

    /**
     * Returns the CMQ record of a queue, or empty if the queue is not visible to CMQ callers. The record is read from
     * the store once and then cached on the queue.
     */
    public Optional<QueueRecord> of(GateQueue queue) {
        var named = lookup.nameOf(queue);
        if (named.isEmpty()) {
            return Optional.empty();
        }
        var known = queue.rules().record();
        if (known.isPresent()) {
            return known;
        }
        var name = named.get();
        var id = idOf(queue);
        var read = records.find(
                        key(name, queue),
                        labelOf(name),
                        stored -> QueueRecordJson.read(name, id, stored),
                        () -> disable(queue, name))
                .orElseGet(() -> {
                    var created = creationTimes.of(queue);
                    return new QueueRecord(name, id, QueueAttributes.UNSET, false, created, created);
                });
        // The target must not be loaded later under this queue's monitor, which a holder of the post office's may need.
        read.attributes()
                .deadLetterQueue()
                .ifPresent(target -> queues.deferred().load(QueueAddress.of(target.withTenant(name.tenant()))));
        queue.apply(read);
        return Optional.of(read);
    }

    private static Label labelOf(QueueName name) {
        return new Label(name.address(), ITEM);
    }

    /** Pauses a queue whose attributes are unreadable, because its deliveries would ignore their order and dead letters. */
    private QueueRecord disable(GateQueue queue, QueueName name) {
        queue.setPausedByOperator(true);
        var created = creationTimes.of(queue);
        return new QueueRecord(name, idOf(queue), KEEP_ALL, true, created, created);
    }

    /** Returns how long the named queue retains consumed messages for replay. */
    public Duration rewindOf(TenantName owner, SimpleString queue) {
        return lookup.nameOf(owner, queue)
                .flatMap(name -> records.find(
                        key(name),
                        labelOf(name),
                        stored -> QueueRecordJson.read(name, "", stored).attributes(),
                        () -> KEEP_ALL))
                .map(QueueAttributes::rewind)
                .orElse(Duration.ZERO);
    }

    /** Returns the stored records without their ids, including those of queues that Artemis has auto-deleted. */
    public Stream<QueueRecord> stored() {
        var read = new ArrayList<QueueRecord>();
        records.forEach(
                (key, stored) -> nameOfKey(key).ifPresent(name -> read.add(QueueRecordJson.read(name, "", stored))),
                (key, stored) -> nameOfKey(key).map(QueueRecords::labelOf).orElseGet(() -> new Label(key, ITEM)));
        return read.stream();
    }

    /**
     * Returns the key of a queue's record. That of an extended name includes the tenant, because a record can outlive
     * its queue, and its address can then pass to another tenant.
     */
    private static String key(QueueName name) {
        return name.isCmqName() ? name.address() : name.tenant() + TENANT_SEPARATOR + name.value();
    }

    /** Includes the address of a qualified queue, so that it does not inherit the record of an auto-deleted namesake. */
    private static String key(QueueName name, Queue queue) {
        return QueueAddress.isPlain(queue) ? key(name) : key(name) + ADDRESS_SEPARATOR + queue.getAddress();
    }

    /** Returns the address of the queue whose record has this key, if that queue is qualified. */
    public static Optional<String> addressOfKey(String key) {
        return Stream.of(key.split(ADDRESS_SEPARATOR, 2)).skip(1).findFirst();
    }

    /** Returns the name of the queue whose record has this key, unless that name is invalid. */
    public static Optional<QueueName> nameOfKey(String stored) {
        var key = stored.split(ADDRESS_SEPARATOR, 2)[0];
        var parts = key.split(TENANT_SEPARATOR, 2);
        try {
            return parts.length == 1
                    ? QueueName.fromAddress(TenantName.namedBy(key), key)
                    : Optional.of(new QueueName(new TenantName(parts[0]), parts[1]));
        } catch (RuntimeException invalid) {
            return Optional.empty();
        }
    }

    /** Returns the queue id that CMQ callers see. */
    public static String idOf(GateQueue queue) {
        return CmqResourceIds.of("queue-", queue.getID());
    }

    /** Stores the record and returns when it is durable. */
    public void store(QueueRecord queue) throws Exception {
        var name = queue.name();
        var existing = lookup.findExact(name);
        records.store(existing.map(found -> key(name, found)).orElse(key(name)), QueueRecordJson.write(queue));
        existing.ifPresent(creationTimes::superseded);
    }

    /** Deletes the record of a plain queue without waiting for durability. */
    public void delete(QueueName name) throws Exception {
        records.delete(key(name));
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
        var name = lookup.nameOf(queue);
        if (name.isEmpty() || DeletionRules.isAutoDelete(queue, checkConsumerCount, autoDeleteAddress)) {
            return;
        }
        try {
            records.delete(key(name.get(), queue));
        } catch (Exception e) {
            LOG.warn(
                    "Failed to delete the stored attributes of deleted queue {}; they remain in the journal",
                    queue.getName(),
                    e);
        }
    }
}
