/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.delay;

import io.quorummq.core.artemis.feature.delay.Destinations.Destination;
import io.quorummq.core.artemis.feature.delay.DurableCommit.StoreEnded;
import java.util.List;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A job that moves the delayed messages of one queue from memory to buckets. */
final class Evacuation implements Job {
    private static final Logger LOG = LoggerFactory.getLogger(Evacuation.class);
    private static final int BATCH_MESSAGES = 256;

    private final Queue queue;
    private final Later later;
    private final Destinations destinations;
    private final Mover mover;

    Evacuation(Queue queue, Later later, Destinations destinations, Mover mover) {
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
        } catch (StoreEnded e) {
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

    private Ticket ticket(MessageReference ref, long clearedBelow) {
        var id = ref.getMessageID();
        return new Ticket(
                Math.max(id, clearedBelow),
                destinations.shownId(ref.getMessage(), id),
                ref.getScheduledDeliveryTime(),
                ref.getDeliveryCount(),
                0,
                List.of(queue.getID()));
    }

    @Override
    public void close() {}
}
