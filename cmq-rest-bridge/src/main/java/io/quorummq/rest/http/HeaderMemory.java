/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the heap for long request lines and headers of all connections. Jetty's parser keeps its buffers at their largest size until
 * the connection is closed, so a reservation lasts just as long.
 */
final class HeaderMemory {
    /** Headers up to this size are part of the cost of a connection. */
    static final int UNRESERVED_BYTES = 8 << 10;

    private final long bytesMax;
    private final AtomicLong reserved = new AtomicLong();

    HeaderMemory(RestSettings settings) {
        // the parser's buffers grow by doubling, so they take up to twice the reserved size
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

    /** Whether connections with a reservation should be closed after their response, to leave room for others. */
    boolean isShort() {
        return reserved.get() > bytesMax / 2;
    }
}
