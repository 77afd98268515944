/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.extension.WriteCompletion;
import io.quorummq.core.artemis.message.convert.DeliveryPermit;
import io.quorummq.core.thread.BackgroundTasks;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;

/**
 * Gives all messages of a queue to one of its exclusive consumers, as ActiveMQ Classic does. That is the oldest of those with
 * the highest priority. Artemis knows only exclusive queues.
 */
public final class ExclusiveConsumers implements ActiveMQServerConsumerPlugin {
    /** A consumer is marked by an improbable range of priorities, because its priority also reaches a queue on another shard. */
    private static final int PRIORITY_BASE = 0x51E0_0000;

    private final Set<Long> affectedQueues = ConcurrentHashMap.newKeySet();
    private final Supplier<StorageManager> storage;

    public ExclusiveConsumers(Supplier<StorageManager> storage) {
        this.storage = storage;
    }

    /** Returns the priority with which an exclusive consumer is to be created. */
    public static int priority(byte requested) {
        return PRIORITY_BASE + requested;
    }

    @Override
    public void afterCreateConsumer(ServerConsumer consumer) {
        onChange(consumer);
    }

    /** The successor waits for the prefetched messages, which return to the queue after the session's pending writes. */
    @Override
    public void afterCloseConsumer(ServerConsumer consumer, boolean failed) {
        if (isExclusive(consumer)) {
            BackgroundTasks.logFailure(
                    WriteCompletion.whenEnded(storage.get().getContext()).thenRun(() -> onChange(consumer)),
                    "choosing the next exclusive consumer");
        }
    }

    private void onChange(ServerConsumer changed) {
        var queue = changed.getQueue();
        if (queue instanceof DeliveryPermit.Source
                && (isExclusive(changed) || affectedQueues.contains(queue.getID()))) {
            synchronized (queue) {
                choose(queue, isExclusive(changed));
            }
            queue.deliverAsync();
        }
    }

    private void choose(Queue queue, boolean mayChangeOwner) {
        var consumers = queue.getConsumers().stream()
                .filter(ServerConsumer.class::isInstance)
                .map(ServerConsumer.class::cast)
                .toList();
        // An exclusive queue has already chosen its consumer.
        var owner = consumers.stream()
                .filter(consumer -> isExclusive(consumer) && !queue.isExclusive())
                .min(Comparator.comparingInt((ServerConsumer consumer) -> -consumer.getPriority())
                        .thenComparingLong(ServerConsumer::sequentialID));
        consumers.forEach(consumer -> DeliveryPermit.withhold(
                consumer, owner.filter(one -> !one.equals(consumer)).isPresent()));
        if (owner.isEmpty()) {
            affectedQueues.remove(queue.getID());
            return;
        }
        affectedQueues.add(queue.getID());
        if (mayChangeOwner) {
            queue.resetAllGroups(); // A group of a waiting consumer would block the queue.
        }
    }

    private static boolean isExclusive(ServerConsumer consumer) {
        var requested = consumer.getPriority() - PRIORITY_BASE;
        return requested == (byte) requested && !consumer.isBrowseOnly();
    }
}
