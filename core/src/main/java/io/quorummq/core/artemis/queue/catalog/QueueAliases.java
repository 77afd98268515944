/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.artemis.extension.KeyValueRecords.Label;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.GateQueueRegistry;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.tenant.TenantName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the aliases, differing from the queue name only in case, that CMQ callers use to send to and receive from a
 * queue. An alias keeps referring to that queue even if a JMS or AMQP client later creates a queue with exactly that
 * spelling. Otherwise the new queue would receive the callers' messages and would not recognize their receipt handles.
 */
public final class QueueAliases implements EnginePart, ActiveMQServerQueuePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(QueueAliases.class);
    private static final int SPELLINGS_MAX = 10_000;

    private final ActiveMQServer server;
    private final GateQueueRegistry queues;
    private final QueueLookup lookup;
    private final KeyValueRecords records;
    /** The queue ids by alias. */
    private final Map<String, Long> meant = new ConcurrentHashMap<>();

    public QueueAliases(ActiveMQServer server, GateQueueRegistry queues, UnreadableItems unreadable) {
        this.server = server;
        this.queues = queues;
        this.lookup = new QueueLookup(server, queues);
        this.records = new KeyValueRecords("quorummq.spelling", server::getStorageManager, unreadable);
    }

    @Override
    public void load() {
        var unreadable = new ArrayList<String>();
        records.forEach(
                (spelling, queueId) ->
                        queues.find(Long.parseLong(queueId)).ifPresent(queue -> meant.put(spelling, queue.getID())),
                (spelling, text) -> {
                    unreadable.add(spelling);
                    return new Label(spelling, "alias");
                });
        unreadable.forEach(this::resolveAgain);
    }

    /** Replaces an unreadable alias. It most likely meant the oldest queue whose name differs from it only in case. */
    private void resolveAgain(String spelling) {
        var alias = SimpleString.of(spelling);
        var tenant = TenantName.namedBy(spelling);
        queues.namedIgnoringCase(alias).stream()
                .filter(queue -> QueueAddress.isPlain(queue) && !queue.getName().equals(alias))
                .filter(queue -> lookup.nameOf(queue)
                        .filter(name -> name.tenant().equals(tenant))
                        .isPresent())
                .min(Comparator.comparing(Queue::getID))
                .ifPresentOrElse(queue -> remember(spelling, queue), () -> forget(spelling));
    }

    /** Returns whether callers have used this name for a queue whose name differs in case. */
    public boolean contains(QueueName name) {
        return name.isCmqName() && meant.containsKey(name.address());
    }

    /** Resolves the name used in a send or receive request to a queue. */
    public Optional<GateQueue> queue(QueueName name) {
        if (!name.isCmqName()) {
            // An extended name of the default tenant can spell the alias of another tenant's queue.
            return lookup.findExact(name);
        }
        var spelling = QueueAddress.of(name);
        var known = Optional.ofNullable(meant.get(spelling.toString()))
                .flatMap(queues::find)
                .filter(queue -> lookup.nameOf(queue).isPresent());
        if (known.isPresent()) {
            return known;
        }
        var found = lookup.findIgnoringCase(name);
        found.filter(queue -> !queue.getName().equals(spelling))
                .ifPresent(queue -> remember(spelling.toString(), queue));
        return found;
    }

    /** Records an alias for the lifetime of the queue. The alias is stored asynchronously. */
    private void remember(String spelling, Queue queue) {
        if (meant.size() >= SPELLINGS_MAX || meant.putIfAbsent(spelling, queue.getID()) != null) {
            return;
        }
        server.getExecutorFactory().getExecutor().execute(() -> {
            try {
                records.store(spelling, Long.toString(queue.getID()));
            } catch (Exception e) {
                LOG.warn(
                        "Failed to store the alias {} of queue {}; the alias will be lost at the next restart",
                        spelling,
                        queue.getName(),
                        e);
            }
        });
    }

    @Override
    public void afterCreateQueue(Queue queue) {
        if (meant.containsKey(queue.getName().toString())) {
            LOG.warn(
                    "Queue {} was created, but CMQ callers already use {} as an alias of another"
                            + " queue; their requests will continue to go to that queue",
                    queue.getName(),
                    queue.getName());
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
        if (queue.isTemporary()) {
            return;
        }
        meant.forEach((spelling, id) -> {
            if (id.equals(queue.getID()) && meant.remove(spelling, id)) {
                forget(spelling);
            }
        });
    }

    private void forget(String spelling) {
        try {
            records.delete(spelling);
        } catch (Exception e) {
            LOG.warn(
                    "Failed to delete the stored alias {} of a deleted queue (its name in another letter case); the alias record remains in the journal",
                    spelling,
                    e);
        }
    }
}
