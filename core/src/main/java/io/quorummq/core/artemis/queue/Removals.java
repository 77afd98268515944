/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.deadletter.DeadLetters;
import io.quorummq.core.artemis.deadletter.QueueRules;
import io.quorummq.core.trace.Stage;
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

/** Sends messages away that have no place in their queue any more by its rules, by their age or by how often they were received. */
public final class Removals {
    private static final Logger LOG = LoggerFactory.getLogger(Removals.class);

    private static final int SCANNED_MAX = 1000;

    private final GateQueue queue;
    private final QueueRules rules;
    private final DeadLetters deadLetters;
    private final AtomicLong deadLettered = new AtomicLong();

    Removals(GateQueue queue, QueueRules rules, DeadLetters deadLetters) {
        this.queue = queue;
        this.rules = rules;
        this.deadLetters = deadLetters;
    }

    /**
     * Takes messages of a queue that is being loaded off it, if they were handed out too often. They leave when their time comes, which
     * is as soon as clients are served.
     */
    public void holdLoaded(Collection<MessageReference> loaded) {
        var gate = queue.gate();
        var leaving = Collections.<MessageReference>newSetFromMap(new IdentityHashMap<>());
        loaded.stream()
                .filter(ref -> rules.deadLetterByCount(ref).isPresent()
                        && !gate.table().hides(ref.getMessageID(), queue.gate().now()))
                .forEach(leaving::add);
        if (!leaving.isEmpty()) {
            queue.take(leaving::contains, leaving.size(), false).forEach(gate::holdIfItLeaves);
        }
    }

    void noteDeadLetter(MessageReference ref, String detail) {
        deadLettered.incrementAndGet();
        queue.trace().leavesAs(ref, Stage.DEAD_LETTERED, detail);
    }

    /** How many dead letters the queue has had since it was loaded, for whatever reason. */
    public long deadLettered() {
        return deadLettered.get();
    }

    /** Looks for messages that grew too old, on the queue's own thread. */
    public void scanAges() {
        if (!isPaging() && queue.getMessageCount() == 0) {
            return;
        }
        queue.getExecutor().execute(() -> scanAges(SCANNED_MAX));
    }

    /** When memory is short, a queue reads only a few messages at a time, so the scan goes on with those that it reads next. */
    private void scanAges(int most) {
        var removed = removeFromHead(most);
        if (isPaging()) {
            queue.forceDelivery();
            if (removed > 0 && removed < most) {
                // after the read, and after the delivery round that puts what was read into the queue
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
     * The queue is in order of age but for priorities. Stops at the first that cannot be removed: what keeps it, a full
     * disk or dead-letter queue, keeps the others. For the queue's own thread.
     *
     * @return whether more may be too old
     */
    public boolean removeFromHead() {
        return removeFromHead(SCANNED_MAX) == SCANNED_MAX;
    }

    /** Returns how many were removed, or 0 if one could not be. */
    private int removeFromHead(int most) {
        var rest = new ArrayDeque<>(
                queue.take(ref -> rules.isTooOld(ref, queue.gate().now()), most, true));
        var taken = rest.size();
        while (!rest.isEmpty() && left(rest.element())) {
            rest.remove();
        }
        if (!rest.isEmpty()) {
            queue.addSorted(List.copyOf(rest), true);
        }
        return rest.isEmpty() ? taken : 0;
    }

    /**
     * Sends a message that is off the queue to where its age or its count says, if it was not cleared.
     *
     * @return false when neither says anything, or the message cannot go there: then it stays a message of this queue
     */
    boolean left(MessageReference ref) {
        try {
            return queue.purge().endIfCleared(ref, false) || leaves(ref);
        } catch (Throwable e) {
            LOG.error("Queue {}: message {} stays", queue.getName(), ref.getMessageID(), e);
            return false;
        }
    }

    private boolean leaves(MessageReference ref) throws Exception {
        if (rules.isTooOld(ref, queue.gate().now())) {
            return removeTooOld(ref);
        }
        var target = rules.deadLetterByCount(ref);
        return target.isPresent() && deadLetters.move(queue, ref, target.get(), Redelivery.reason(ref), false);
    }

    /**
     * Moves the message to the dead-letter queue where age decides over it, else deletes it.
     *
     * @return false when it could not be moved and has to stay
     */
    private boolean removeTooOld(MessageReference ref) throws Exception {
        var target = rules.deadLetterByAge();
        if (target.isPresent()) {
            return deadLetters.move(queue, ref, target.get(), "too old", false);
        }
        queue.acknowledge(null, ref, AckReason.EXPIRED, null, false);
        return true;
    }
}
