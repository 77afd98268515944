/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the total heap that all connections use for long request lines and headers. Jetty's parser keeps its buffers
 * at their largest size until the connection is closed, so a reservation is held until then too.
 */
public final class HeaderMemory {
    /** Headers up to this size need no reservation, because they are included in the fixed cost of a connection. */
    static final int UNRESERVED_BYTES = 8 << 10;

    private final long bytesMax;
    private final AtomicLong reserved = new AtomicLong();

    public HeaderMemory(RestSettings settings) {
        // The parser's buffers grow by doubling, so they take up to twice the reserved size.
        bytesMax = Math.max(settings.maxBodyMemoryBytes() / 2, 2L * settings.maxHeaderBytes());
    }

    boolean tryReserve(long bytes) {
        if (reserved.addAndGet(bytes) > bytesMax) {
            release(bytes);
            return false;
        }
        return true;
    }

    void release(long bytes) {
        reserved.addAndGet(-bytes);
    }

    /**
     * Returns whether connections that hold a reservation should be closed after their response, to free memory for
     * others.
     */
    boolean isLow() {
        return reserved.get() > bytesMax / 2;
    }
}
