/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.lease;

import io.quorummq.core.visibility.HiddenTotals;
import io.quorummq.core.visibility.VisibilityTable;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * How much may be under a lease at once.
 *
 * @param ofQueue what one queue may have
 * @param ofBroker what all queues together may have
 * @param hidden what they have, and what else they keep back
 */
public record LeaseLimits(Room ofQueue, Room ofBroker, HiddenTotals hidden, LongSupplier leftOfTenant) {
    /** For a queue whose tenant may lease so many more. */
    public LeaseLimits within(LongSupplier left) {
        return new LeaseLimits(ofQueue, ofBroker, hidden, left);
    }

    /**
     * How many of some messages may be leased, from the first on. What is counted between two looks may cross a bound; so each batch
     * looks once more when it is handed out.
     *
     * @param table that of the messages' queue
     * @param bytes what each message takes
     */
    int fit(VisibilityTable<?> table, LongStream bytes) {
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

    /** Messages and their bytes of memory. The message that reaches the bound of bytes is the last one. */
    public record Room(long messages, long bytes) {
        private boolean isOpen() {
            return messages > 0 && bytes > 0;
        }

        private Room without(long takenMessages, long takenBytes) {
            return new Room(messages - takenMessages, bytes - takenBytes);
        }
    }
}
