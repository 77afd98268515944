/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.delay.DelayIndex;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;

/**
 * Counts the messages of a delay bucket (an internal queue of delayed messages) to rebuild the in-memory index of
 * delayed messages. Messages that arrive after the count has begun are counted when they are sent.
 */
final class BucketCounter {
    private final BucketQueue queue;
    private final DelayIndex index;
    private final DeliveryPlanner planner;
    private final long lastPage;
    private final int messagesOfLastPage;

    BucketCounter(BucketQueue queue, DelayIndex index, DeliveryPlanner planner) {
        this.queue = queue;
        this.index = index;
        this.planner = planner;
        var store = queue.getPagingStore();
        var current = store.getCurrentPage();
        this.lastPage = store.getCurrentWritingPage();
        this.messagesOfLastPage = current == null ? 0 : current.getNumberOfMessages();
        index.reset(queue.bucket());
    }

    void count(BucketEntry waiting) {
        if (predatesCount(waiting.ref())) {
            index.count(queue.bucket(), planner.liveQueueIds(waiting.ticket()), waiting.wake());
        }
    }

    private boolean predatesCount(PagedReference ref) {
        var message = ref.getPagedMessage();
        return message.getPageNumber() < lastPage
                || (message.getPageNumber() == lastPage && message.getMessageNumber() < messagesOfLastPage);
    }
}
