/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.artemis.queue.delay.DelayDestinations.Destination;
import io.quorummq.core.artemis.storage.message.DelayTicket;
import io.quorummq.core.queue.MessageEnd;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;
import org.apache.activemq.artemis.api.core.Message;

/**
 * Decides whether a delayed message is delivered now, stays delayed or is deleted, based on its due time and the
 * current state of its destination queues.
 */
final class DeliveryPlanner {
    private final DelayDestinations destinations;
    private final BiPredicate<Long, Message> isRemovedAtSource;

    /**
     * Creates a planner.
     *
     * @param isRemovedAtSource whether the source of a mirror has removed a message from the queue with the given id
     */
    DeliveryPlanner(DelayDestinations destinations, BiPredicate<Long, Message> isRemovedAtSource) {
        this.destinations = destinations;
        this.isRemovedAtSource = isRemovedAtSource;
    }

    /**
     * The action to take for a message now. If both lists are empty, the message is deleted.
     *
     * @param deliver the queues to deliver it to
     * @param stay the ids of the queues for which it remains delayed
     * @param ends why it ends for each of the other queues, by queue id
     */
    record DeliveryPlan(List<Destination> deliver, List<Long> stay, Map<Long, MessageEnd> ends) {
        /** Returns the ids of the queues that still have the message afterward. */
        Set<Long> keeping() {
            var ids = new HashSet<>(stay);
            deliver.forEach(destination -> ids.add(destination.queue().getID()));
            return ids;
        }
    }

    /** Returns when the message must next be processed, or 0 (immediately) if no queue needs it any more. */
    long wakeTime(DelayTicket ticket, Message message) {
        return live(ticket).stream()
                .mapToLong(destination -> Math.min(ticket.due(), destination.expiresAt(message)))
                .min()
                .orElse(0);
    }

    /** Returns the ids of the queues that still need the message. */
    List<Long> liveQueueIds(DelayTicket ticket) {
        return live(ticket).stream()
                .map(destination -> destination.queue().getID())
                .toList();
    }

    /** Returns the action to take at the given time if the message is due for the selected queues. */
    DeliveryPlan plan(long now, DelayTicket ticket, Message message, LongPredicate isDue) {
        var deliver = new ArrayList<Destination>();
        var stay = new ArrayList<Long>();
        var ends = new HashMap<Long, MessageEnd>();
        for (var destination : live(ticket)) {
            if (isRemovedAtSource.test(destination.queue().getID(), message)) {
                ends.put(destination.queue().getID(), MessageEnd.REMOVED_AT_SOURCE);
            } else if (destination.expiresAt(message) <= now) {
                if (destination.keepsExpired()) {
                    deliver.add(destination);
                } else {
                    ends.put(destination.queue().getID(), MessageEnd.RETENTION);
                }
            } else if (isDue.test(destination.queue().getID())) {
                deliver.add(destination);
            } else {
                stay.add(destination.queue().getID());
            }
        }
        return new DeliveryPlan(deliver, stay, ends);
    }

    private List<Destination> live(DelayTicket ticket) {
        var live = new ArrayList<Destination>();
        for (var id : ticket.queues()) {
            destinations
                    .find(id)
                    .filter(destination -> ticket.firstId() >= destination.clearedBelow())
                    .ifPresent(live::add);
        }
        return live;
    }
}
