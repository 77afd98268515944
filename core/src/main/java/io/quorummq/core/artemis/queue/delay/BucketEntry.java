/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.artemis.storage.message.DelayTicket;
import java.util.Comparator;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;

/**
 * A delayed message that was read from a delay bucket, the internal queue in which it waits on disk until it is due.
 *
 * @param wake when the message must be processed, because it is due or exceeds its queue's maximum age
 */
record BucketEntry(BucketQueue bucket, PagedReference ref, DelayTicket ticket, long wake) {
    /** Orders messages by due time, and those with the same due time in the order in which they were sent. */
    static final Comparator<BucketEntry> BY_TIME = Comparator.comparingLong(BucketEntry::wake)
            .thenComparingLong(waiting -> waiting.ticket().firstId())
            .thenComparingLong(waiting -> waiting.ref().getPagedMessage().getPageNumber())
            .thenComparingInt(waiting -> waiting.ref().getPagedMessage().getMessageNumber());

    /** The approximate memory overhead of the objects that wrap a message. */
    private static final long OVERHEAD_BYTES = 300;

    /** Returns the estimated memory use of the message. */
    long bytes() {
        return ref.getMessageMemoryEstimate() + OVERHEAD_BYTES;
    }

    /** Returns the message's page and index as a single number that is unique within its bucket. */
    long position() {
        var message = ref.getPagedMessage();
        return message.getPageNumber() << 32 | message.getMessageNumber();
    }

    long page() {
        return ref.getPagedMessage().getPageNumber();
    }

    DueOrder order() {
        return new DueOrder(wake, ticket.firstId());
    }
}
