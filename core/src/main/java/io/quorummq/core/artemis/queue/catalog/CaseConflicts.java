/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.artemis.extension.QueueDependents;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.artemis.queue.GateQueueRegistry;
import io.quorummq.core.message.QueueName;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQInternalErrorException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which queues may be deleted, cleared and changed by their name in another letter case. A queue loses this for
 * good once it has coexisted with one whose name differs only in case: otherwise, repeating a request for the other
 * queue after its deletion would hit this one. This restriction is stored durably before that deletion begins, so it
 * survives every failover that the deletion survives.
 */
public final class CaseConflicts implements EnginePart, QueueDependents {
    private static final Logger LOG = LoggerFactory.getLogger(CaseConflicts.class);

    private final ActiveMQServer server;
    private final GateQueueRegistry queues;
    private final QueueLookup lookup;
    /** One for each marked queue, by its id. */
    private final KeyValueRecords marks;

    public CaseConflicts(ActiveMQServer server, GateQueueRegistry queues, UnreadableItems unreadable) {
        this.server = server;
        this.queues = queues;
        this.lookup = new QueueLookup(server, queues);
        this.marks = new KeyValueRecords("quorummq.case-conflict", server::getStorageManager, unreadable);
    }

    /** Whether another letter case may stand for the queue of exactly this name. */
    public boolean isCaseInsensitive(QueueName name) {
        // The bindings are read before the marks, because a deletion sets the mark first and removes the binding
        // second.
        return isOnlySpelling(name.address())
                && lookup.findExact(name)
                        .filter(CaseConflicts::isCreatedByApi)
                        .map(CaseConflicts::key)
                        .filter(key -> !marks.contains(key))
                        .isPresent();
    }

    private boolean isOnlySpelling(String name) {
        queues.deferred().load(SimpleString.of(name));
        return queues.deferred()
                .loadedBindings(server.getPostOffice())
                .noneMatch(binding -> differsOnlyInCase(binding.getUniqueName(), name));
    }

    private static boolean differsOnlyInCase(SimpleString one, String other) {
        return one.toString().equalsIgnoreCase(other) && !one.toString().equals(other);
    }

    /** The others were created by a messaging client or by broker.xml. */
    private static boolean isCreatedByApi(Queue queue) {
        return !queue.isAutoCreated() && !queue.isConfigurationManaged() && queue.getUser() == null;
    }

    @Override
    public void beforeDestroyQueue(
            Queue queue,
            SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress)
            throws ActiveMQException {
        if (queue.isTemporary()) {
            return;
        }
        var name = queue.getName().toString();
        for (var other : queues.namedIgnoringCase(queue.getName())) {
            if (differsOnlyInCase(other.getName(), name) && hasCmqName(other) && isCreatedByApi(other)) {
                mark(other, name);
            }
        }
    }

    /** Synchronized, because Artemis cannot store two records of the same key at once. */
    private synchronized void mark(Queue queue, String deleted) throws ActiveMQException {
        try {
            marks.store(key(queue), deleted);
        } catch (Exception e) {
            throw new ActiveMQInternalErrorException(
                    "queue " + deleted + " was not deleted: failed to store that queue " + queue.getName()
                            + " requires its exact name",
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
        if (!hasCmqName(queue)) {
            return;
        }
        try {
            marks.delete(key(queue));
        } catch (Exception e) {
            LOG.warn(
                    "Failed to remove the stored flag that deleted queue {} requires its exact letter case. The leftover flag has no effect.",
                    queue.getName(),
                    e);
        }
    }

    private boolean hasCmqName(Queue queue) {
        return lookup.nameOf(queue).filter(QueueName::isCmqName).isPresent();
    }

    private static String key(Queue queue) {
        return Long.toString(queue.getID());
    }
}
