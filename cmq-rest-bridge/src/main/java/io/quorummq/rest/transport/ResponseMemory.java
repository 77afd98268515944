/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.eclipse.jetty.io.EndPoint;

/**
 * Limits the heap used by responses that clients have not read yet. Above the limit, the connections with the oldest
 * responses are closed. The messages in those responses are redelivered when their leases expire.
 */
public final class ResponseMemory {
    /** Smaller responses are not counted, because they are included in the fixed cost of a connection. */
    private static final int COUNTED_BYTES_MIN = 4096;

    /**
     * A response younger than this is probably being read, so it is dropped only if the limit is exceeded by a factor
     * of {@link #BURST_FACTOR}.
     */
    private static final Duration SLOW = Duration.ofSeconds(2);

    private static final int BURST_FACTOR = 4;

    private final long bytesMax;
    private final LongSupplier nanoTicker;
    private final Set<PendingResponse> oldestFirst = new LinkedHashSet<>();
    private long bytes;

    public ResponseMemory(long bytesMax, LongSupplier nanoTicker) {
        this.bytesMax = bytesMax;
        this.nanoTicker = nanoTicker;
    }

    /**
     * Accounts for a response that is about to be written. The returned task must be run when the write has ended,
     * successfully or not.
     */
    public Runnable add(EndPoint connection, int size) {
        if (size < COUNTED_BYTES_MIN) {
            return () -> {};
        }
        var response = new PendingResponse(connection, size);
        for (var dropped : makeRoomFor(response)) {
            dropped.connection.close(new IOException(
                    "unread responses exceed max-response-memory-bytes; closing the connection with the oldest one"));
        }
        return response;
    }

    private synchronized List<PendingResponse> makeRoomFor(PendingResponse response) {
        bytes += response.size;
        var dropped = new ArrayList<PendingResponse>();
        for (var responses = oldestFirst.iterator(); bytes > bytesMax && responses.hasNext(); ) {
            var oldest = responses.next();
            if (response.sinceNanos - oldest.sinceNanos < SLOW.toNanos() && bytes <= BURST_FACTOR * bytesMax) {
                break;
            }
            responses.remove();
            bytes -= oldest.size;
            dropped.add(oldest);
        }
        oldestFirst.add(response);
        return dropped;
    }

    private synchronized void remove(PendingResponse response) {
        if (oldestFirst.remove(response)) {
            bytes -= response.size;
        }
    }

    private final class PendingResponse implements Runnable {
        private final EndPoint connection;
        private final int size;
        private final long sinceNanos = nanoTicker.getAsLong();

        PendingResponse(EndPoint connection, int size) {
            this.connection = connection;
            this.size = size;
        }

        @Override
        public void run() {
            remove(this);
        }
    }
}
