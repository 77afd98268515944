/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.artemis.queue.delay.DelayDestinations.Destination;
import io.quorummq.core.artemis.queue.delay.DurableCommit.StoreStoppedException;
import io.quorummq.core.artemis.storage.message.DelayTicket;
import java.util.List;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A job that moves the delayed messages of one queue from memory to delay buckets (internal queues on disk), to free
 * heap.
 */
final class MoveToBucketsJob implements DelayJob {
    private static final Logger LOG = LoggerFactory.getLogger(MoveToBucketsJob.class);
    private static final int BATCH_MESSAGES = 256;

    private final Queue queue;
    private final DistantDelays later;
    private final DelayDestinations destinations;
    private final DelayedMessageMover mover;

    MoveToBucketsJob(Queue queue, DistantDelays later, DelayDestinations destinations, DelayedMessageMover mover) {
        this.queue = queue;
        this.later = later;
        this.destinations = destinations;
        this.mover = mover;
    }

    @Override
    public boolean step(long deadlineNanos) {
        do {
            var destination = destinations.find(queue.getID());
            var batch = destination.isEmpty() ? List.<MessageReference>of() : later.take(BATCH_MESSAGES);
            if (batch.isEmpty() || !move(batch, destination.get())) {
                return true;
            }
        } while (System.nanoTime() < deadlineNanos);
        return false;
    }

    private boolean move(List<MessageReference> batch, Destination destination) {
        var clearedBelow = destination.clearedBelow();
        try {
            mover.postpone(queue, batch, ref -> ticket(ref, clearedBelow));
            return true;
        } catch (StoreStoppedException e) {
            throw e;
        } catch (Exception e) {
            LOG.error(
                    "Queue {}: failed to move {} delayed messages to delay buckets; they will stay in memory",
                    queue.getName(),
                    batch.size(),
                    e);
            batch.forEach(later::keep);
            return false;
        }
    }

    private DelayTicket ticket(MessageReference ref, long clearedBelow) {
        var id = ref.getMessageID();
        return new DelayTicket(
                Math.max(id, clearedBelow),
                destinations.visibleId(ref.getMessage(), id),
                ref.getScheduledDeliveryTime(),
                ref.getDeliveryCount(),
                0,
                List.of(queue.getID()));
    }

    @Override
    public void close() {}
}
