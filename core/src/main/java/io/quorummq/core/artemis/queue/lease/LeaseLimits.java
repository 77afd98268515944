/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.lease;

import io.quorummq.core.visibility.HiddenMessageTotals;
import io.quorummq.core.visibility.VisibilityTable;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * The limits on the number and size of messages that can be leased (received through the CMQ API and hidden until they
 * are deleted or time out) at the same time.
 *
 * @param ofQueue the limit per queue
 * @param ofBroker the limit across all queues
 * @param hidden the current totals of leased and other hidden messages across all queues
 */
public record LeaseLimits(
        LeaseCapacity ofQueue, LeaseCapacity ofBroker, HiddenMessageTotals hidden, LongSupplier leftOfTenant) {
    /** Returns these limits for a queue whose tenant has the given number of leases left. */
    public LeaseLimits within(LongSupplier left) {
        return new LeaseLimits(ofQueue, ofBroker, hidden, left);
    }

    /**
     * Returns how many of the given messages, starting with the first, can be leased. Leases granted between two checks
     * can exceed a limit, so each batch checks again when it is delivered.
     *
     * @param table the visibility table of the messages' queue
     * @param bytes the memory size of each message
     */
    int leasableCount(VisibilityTable<?> table, LongStream bytes) {
        var inQueue = ofQueue.without(table.leased(), table.leasedBytes());
        var inBroker = ofBroker.without(hidden.leased(), hidden.leasedBytes());
        var fit = 0;
        for (var sizes = bytes.iterator();
                sizes.hasNext() && fit < leftOfTenant.getAsLong() && inQueue.isOpen() && inBroker.isOpen();
                fit++) {
            var size = sizes.nextLong();
            inQueue = inQueue.without(1, size);
            inBroker = inBroker.without(1, size);
        }
        return fit;
    }

    /** A capacity in messages and bytes of memory. The message that reaches the byte limit is the last one allowed. */
    public record LeaseCapacity(long messages, long bytes) {
        private boolean isOpen() {
            return messages > 0 && bytes > 0;
        }

        private LeaseCapacity without(long takenMessages, long takenBytes) {
            return new LeaseCapacity(messages - takenMessages, bytes - takenBytes);
        }
    }
}
