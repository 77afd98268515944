/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ScheduledDeliveryHandler;
import org.apache.activemq.artemis.utils.collections.LinkedListIterator;

/**
 * The iterator of a management request on a queue that uses Artemis' scheduler. While it is open, Artemis holds the queue's
 * monitor, takes all matching messages from the scheduler, and forgets those that it does not move. Closing returns them.
 */
final class ReschedulingIterator implements LinkedListIterator<MessageReference> {
    private final LinkedListIterator<MessageReference> messages;
    private final ScheduledDeliveryHandler scheduler;
    private final List<MessageReference> scheduled;
    private final Set<Long> movedIds;

    ReschedulingIterator(
            LinkedListIterator<MessageReference> messages, ScheduledDeliveryHandler scheduler, Set<Long> movedIds) {
        this.messages = messages;
        this.scheduler = scheduler;
        this.scheduled = scheduler.getScheduledReferences();
        this.movedIds = movedIds;
    }

    @Override
    public void close() {
        messages.close();
        var remaining = scheduler.getScheduledReferences().stream()
                .map(MessageReference::getMessageID)
                .collect(Collectors.toSet());
        for (var ref : scheduled) {
            if (!remaining.contains(ref.getMessageID()) && !movedIds.contains(ref.getMessageID())) {
                // This skips a message that has become due meanwhile, because the scheduler has cleared its time.
                scheduler.checkAndSchedule(ref, true);
            }
        }
    }

    @Override
    public boolean hasNext() {
        return messages.hasNext();
    }

    @Override
    public MessageReference next() {
        return messages.next();
    }

    @Override
    public void repeat() {
        messages.repeat();
    }

    @Override
    public void remove() {
        messages.remove();
    }

    @Override
    public MessageReference removeLastElement() {
        return messages.removeLastElement();
    }
}
