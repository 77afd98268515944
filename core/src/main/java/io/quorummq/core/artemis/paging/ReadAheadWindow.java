/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.paging;

import io.quorummq.core.artemis.part.PrivateField;
import java.lang.invoke.VarHandle;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.apache.activemq.artemis.utils.SizeAwareMetric;

/**
 * The messages that one queue holds in memory, as the {@link ReadAheadBudget} accounts for them. The figures come from the queue's own
 * counters, so no way of removing a message can leak budget. The budget's lock guards the mutable state; nothing here locks the queue.
 */
final class ReadAheadWindow {
    /** Unlike the queue's public counters, this includes messages that were read but not yet added to its list. */
    private static final VarHandle WAITING = PrivateField.of(QueueImpl.class, "queueMemorySize", SizeAwareMetric.class);

    private final Queue queue;

    /** How many references the budget's total includes for this queue. */
    long charged;

    /** Whether the queue counts among those that share the page cache for their consumers. */
    boolean isActive;

    /** Whether a consumer has a selector, and so may need messages from far behind the head of the queue. */
    boolean isSelective;

    /** How many references the queue may hold in any case, because its consumers had stalled; 0 if they have not. */
    long extendedLimit;

    /** The count of acknowledgements when the queue was last checked for progress. */
    long acknowledgedAtLastCheck;

    boolean isClosed;

    ReadAheadWindow(Queue queue) {
        this.queue = queue;
    }

    Queue queue() {
        return queue;
    }

    /** Messages that no consumer has taken yet. */
    SizeAwareMetric waiting() {
        return (SizeAwareMetric) WAITING.get((QueueImpl) queue);
    }

    /** Messages that are waiting, prefetched or not yet acknowledged. */
    long held() {
        return waiting().getElements() + queue.getDeliveringCount();
    }

    boolean hasConsumers() {
        return queue.getConsumerCount() > 0;
    }
}
