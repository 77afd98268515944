/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.quorummq.core.memory.MemoryBudget;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Accounts for the data that all connections of an engine have received but not yet routed. */
final class IncomingMemory {
    /**
     * The divisor that limits a single frame to a fraction of the heap, because a frame is copied several times before
     * it is stored.
     */
    private static final int FRAMES_PER_HEAP = 8;

    private final long bytesMax;
    private final long frameBytesMax;
    private final AtomicLong unroutedBytes = new AtomicLong();
    private final AtomicLong largeFrameBytes = new AtomicLong();
    private final AtomicReference<@Nullable ReadThrottle> largeFrameReader = new AtomicReference<>();

    IncomingMemory(MemoryBudget budget) {
        bytesMax = budget.bytes(MemoryBudget.Share.INCOMING_MESSAGES);
        frameBytesMax = budget.heapBytes() / FRAMES_PER_HEAP;
    }

    long frameBytesMax() {
        return frameBytesMax;
    }

    void addUnrouted(long bytes) {
        unroutedBytes.addAndGet(bytes);
    }

    boolean isFull() {
        return unroutedBytes.get() > bytesMax;
    }

    /** Counts bytes of large frames that are not yet complete. */
    void addLargeFrame(long bytes) {
        largeFrameBytes.addAndGet(bytes);
    }

    boolean hasCapacityForLargeFrames() {
        return largeFrameBytes.get() <= bytesMax;
    }

    /**
     * Tries to become the one connection that may complete its frame while the memory is full. If all connections were
     * paused, no memory would ever be freed.
     */
    boolean tryTakeTurn(ReadThrottle reader) {
        return largeFrameReader.compareAndSet(null, reader);
    }

    void endTurn() {
        largeFrameReader.set(null);
    }
}
