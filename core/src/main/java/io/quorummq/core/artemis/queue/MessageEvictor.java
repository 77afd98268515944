/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.queue.deadletter.QueueRules;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the messages that exceed their queue's maximum age, maximum receive count or {@code ring-size}.
 */
public final class MessageEvictor {
    private static final Logger LOG = LoggerFactory.getLogger(MessageEvictor.class);

    private static final int SCANNED_MAX = 1000;

    private final GateQueue queue;
    private final QueueRules rules;
    private final boolean isPaused;
    private final AtomicLong deadLettered = new AtomicLong();

    MessageEvictor(GateQueue queue, QueueRules rules, boolean isPaused) {
        this.isPaused = isPaused;
        this.queue = queue;
        this.rules = rules;
    }

    /**
     * Hides the messages whose leases have ended unnoticed while their queue is being loaded. The retry policy is applied
     * when they become due, which is as soon as the engine serves clients.
     */
    public void hideExhaustedOnLoad(Collection<MessageReference> loaded) {
        var gate = queue.gate();
        var leaving = Collections.<MessageReference>newSetFromMap(new IdentityHashMap<>());
        loaded.stream()
                .filter(ref -> queue.departures.awaitsOutcomeOfLease(ref)
                        && !gate.table().hides(ref.getMessageID(), queue.gate().now()))
                .forEach(leaving::add);
        if (!leaving.isEmpty()) {
            queue.take(leaving::contains, leaving.size(), false).forEach(gate::holdForOutcome);
        }
    }

    void countDeadLetter() {
        deadLettered.incrementAndGet();
    }

    /** Returns how many messages have been dead-lettered from the queue, for any reason, since it was loaded. */
    public long deadLettered() {
        return deadLettered.get();
    }

    /** Starts a scan for messages that exceed the maximum age. The scan runs on the queue's own thread. */
    public void scanAges() {
        if (isPaused || (!isPaging() && queue.getMessageCount() == 0)) {
            return;
        }
        queue.getExecutor().execute(() -> scanAges(SCANNED_MAX));
    }

    /**
     * Removes up to the given number of messages that are too old. When memory is low, a queue reads only a few paged
     * messages at a time, so the scan continues with those that are read next.
     */
    private void scanAges(int most) {
        var removed = removeFromHead(most);
        if (isPaging()) {
            queue.forceDelivery();
            if (removed > 0 && removed < most) {
                // Runs after the page read, and after the delivery round that adds the messages it read to the queue.
                var executor = queue.getExecutor();
                executor.execute(() -> executor.execute(() -> scanAges(most - removed)));
            }
        }
    }

    private boolean isPaging() {
        var pages = queue.getPageSubscription();
        return pages != null && pages.isStorePaging();
    }

    /**
     * Removes messages that are too old from the head of the queue, which is ordered by age except for priorities.
     * Stops at the first message that cannot be removed, because the cause (a full disk or a full dead-letter queue)
     * also affects the others. Must be called on the queue's own thread.
     *
     * @return whether more messages may be too old
     */
    public boolean removeFromHead() {
        return removeFromHead(SCANNED_MAX) == SCANNED_MAX;
    }

    /** Returns the number of messages removed, or 0 if one of them could not be removed. */
    private int removeFromHead(int most) {
        var rest = new ArrayDeque<>(
                queue.take(ref -> rules.isTooOld(ref, queue.gate().now()), most, true));
        var taken = rest.size();
        while (!rest.isEmpty() && tryEvict(rest.element())) {
            rest.remove();
        }
        if (!rest.isEmpty()) {
            queue.addSorted(List.copyOf(rest), true);
        }
        return rest.isEmpty() ? taken : 0;
    }

    /**
     * Deletes or dead-letters a message that was taken from the queue, if it was cleared or if its age or receive count
     * requires it.
     *
     * @return false if no rule applies or the message cannot be moved, in which case it still belongs to this queue
     */
    boolean tryEvict(MessageReference ref) {
        try {
            return queue.purger().deleteIfCleared(ref, false)
                    || queue.purger().deleteIfRemovedAtSource(ref)
                    || (!isPaused && queue.departures.evict(ref));
        } catch (Throwable e) {
            LOG.error(
                    "Queue {}: failed to remove message {}. It stays in the queue.",
                    queue.getName(),
                    ref.getMessageID(),
                    e);
            return false;
        }
    }

    /**
     * Makes room in a queue with a {@code ring-size} for a message that returns to it or arrives after its delay, so
     * that the newest messages are kept. Artemis would drop the incoming message regardless of its age, and its message
     * count would be one too low from then on. The caller must hold the queue's lock.
     *
     * @return false if all other messages are newer, in which case this message has been dropped
     */
    @SuppressWarnings("ReferenceEquality")
    boolean makeRoomInRing(MessageReference ref) {
        if (queue.getRingSize() < 0 || queue.getPendingMessageCount() < queue.getRingSize()) {
            return true;
        }
        var older = queue.take(first -> first.getSequence() < ref.getSequence(), 1, true);
        var oldest = older.isEmpty() ? ref : older.get(0);
        try {
            queue.acknowledge(null, oldest, AckReason.REPLACED, null, false);
            oldest.setAlreadyAcked();
        } catch (Exception e) {
            LOG.error(
                    "Queue {}: failed to drop message {} from the full ring queue. The message is"
                            + " unavailable until the next start.",
                    queue.getName(),
                    oldest.getMessageID(),
                    e);
        }
        return oldest != ref;
    }
}
