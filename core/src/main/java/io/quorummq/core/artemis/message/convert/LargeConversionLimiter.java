/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.ToLongFunction;
import org.apache.activemq.artemis.api.core.Message;

/**
 * Limits the total size of the large message bodies that are in memory at the same time for conversion to another
 * protocol, across the consumers of all queues.
 */
public final class LargeConversionLimiter {
    private static final int UNIT_BYTES = 256 << 10;
    /** The waiting thread holds locks of its consumer, so it must not wait forever. */
    private static final int WAIT_SECONDS_MAX = 30;

    private final ToLongFunction<Message> bodyBytes;
    private final int unitsMax;
    private final Semaphore units;

    /**
     * Creates the limiter.
     *
     * @param bodyBytes returns how many bytes are loaded into memory when a message's body is read
     */
    public LargeConversionLimiter(long bytesMax, ToLongFunction<Message> bodyBytes) {
        this.bodyBytes = bodyBytes;
        this.unitsMax = Math.toIntExact(Math.max(1, bytesMax / UNIT_BYTES));
        this.units = new Semaphore(unitsMax, true);
    }

    /** Runs the conversion of a message as soon as the limit allows it. */
    int run(Message message, IntSupplier conversion) {
        var needed = (int) Math.min(unitsMax, bodyBytes.applyAsLong(message) / UNIT_BYTES);
        if (needed <= 0 || !acquire(needed)) {
            return conversion.getAsInt();
        }
        try {
            return conversion.getAsInt();
        } finally {
            units.release(needed);
        }
    }

    private boolean acquire(int needed) {
        try {
            return units.tryAcquire(needed, WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
