/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits the total size of the relayed data that waits for slow receivers. Above the limit, the connection that has
 * waited longest is closed. Pausing all connections instead would let a few stalled clients stop the others.
 */
final class RelayBuffers {
    /** A connection that has data waiting. */
    interface Holder {
        String clientAddress();

        /** Closes the connection. May be called from any thread. */
        void abort();
    }

    private final long bytesMax;
    private final ThrottledLog log;

    /** The waiting bytes of each connection, with the one that has waited longest first. */
    private final Map<Holder, Long> waiting = new LinkedHashMap<>();

    private long totalBytes;
    private long dropped;

    RelayBuffers(long bytesMax, ThrottledLog log) {
        this.bytesMax = bytesMax;
        this.log = log;
    }

    synchronized void add(Holder holder, long bytes) {
        waiting.merge(holder, bytes, Long::sum);
        totalBytes += bytes;
        while (totalBytes > bytesMax) {
            var oldest = waiting.keySet().iterator().next();
            remove(oldest, Long.MAX_VALUE);
            dropped++;
            log.warn(
                    "Closed the relayed connection of {}, which has been stalled longest: the data that waits for slow"
                            + " receivers exceeds {} bytes. Increase the heap, or spread the clients over more nodes",
                    oldest.clientAddress(),
                    bytesMax);
            oldest.abort();
        }
    }

    synchronized void remove(Holder holder, long bytes) {
        var counted = waiting.getOrDefault(holder, 0L);
        totalBytes -= Math.min(bytes, counted);
        if (bytes >= counted) {
            waiting.remove(holder);
        } else {
            waiting.put(holder, counted - bytes);
        }
    }

    synchronized long bytes() {
        return totalBytes;
    }

    synchronized long dropped() {
        return dropped;
    }
}
