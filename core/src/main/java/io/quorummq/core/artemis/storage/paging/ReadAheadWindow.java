/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import io.quorummq.core.artemis.extension.ArtemisFields;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.apache.activemq.artemis.utils.SizeAwareMetric;

/**
 * The messages that one queue holds in memory, as the {@link ReadAheadBudget} accounts for them. The figures come from the queue's own
 * counters, so no way of removing a message can leak budget. The budget's lock guards the mutable state; nothing here locks the queue.
 */
final class ReadAheadWindow {
    private final Queue queue;

    /** How many references the budget's total includes for this queue. */
    long charged;

    /** Whether the queue counts among those that share the page cache for their consumers. */
    boolean isActive;

    /** Whether a consumer has a selector, and so may need messages from far behind the head of the queue. */
    boolean isSelective;

    /**
     * The number of references that the queue may hold regardless of the budget because its consumers stalled, or 0 if
     * they have not.
     */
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

    /** Returns the count and size of the messages that no consumer has taken yet. */
    SizeAwareMetric waiting() {
        return (SizeAwareMetric) ArtemisFields.QUEUE_MEMORY_SIZE.get((QueueImpl) queue);
    }

    /** Returns the number of messages that are waiting, prefetched or not yet acknowledged, plus any overhead. */
    long held() {
        var overhead = queue instanceof ReadAheadOverhead state ? state.additionalReferences() : 0;
        return waiting().getElements() + queue.getDeliveringCount() + overhead;
    }

    boolean hasConsumers() {
        return queue.getConsumerCount() > 0;
    }
}
