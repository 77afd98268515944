/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.rest.transport.RestSettings;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Reads the body of one request without blocking, subject to a size limit, a timeout, and a memory limit shared by all
 * requests. A moderately oversized body, or one for which there is no memory, is read to its end and discarded, because
 * a client that is still sending would not see the error response.
 *
 * <p>Memory is reserved as the bytes arrive. A small body needs no reservation, because the number of connections bounds
 * those. A CMQ request proves its sender only with its whole body, so such bodies leave a share to the other ones.
 */
final class RequestBody extends CompletableFuture<byte[]> implements Runnable {
    private static final int FIRST_BYTES = 4096;
    private static final int UNRESERVED_BYTES_MAX = 8192;

    private final Request request;
    private final BodyLimits bounds;
    private final Scheduler scheduler;
    private final long allBodiesBytesMax;
    private byte[] bytes = {};
    private int length;
    private boolean isDiscarding;
    private boolean lacksMemory;
    private long discarded;
    private long reserved;
    private Scheduler.@Nullable Task timeout;

    private RequestBody(Request request, BodyLimits bounds, Scheduler scheduler, long allBodiesBytesMax) {
        this.allBodiesBytesMax = allBodiesBytesMax;
        this.request = request;
        this.bounds = bounds;
        this.scheduler = scheduler;
    }

    /**
     * Starts reading the body. The result completes with the whole body. It fails with {@link CmqException} if the body
     * is too large (4000/10420) or no memory is currently available (4480/10460), and otherwise with the connection's
     * error.
     */
    static RequestBody read(Request request, BodyLimits bounds, Scheduler scheduler, boolean isAuthenticated) {
        var body = new RequestBody(
                request, bounds, scheduler, isAuthenticated ? bounds.allBodiesBytes : bounds.anonymousBytes);
        body.begin();
        return body;
    }

    /** Discards the body of a rejected request. Closing the connection instead could keep the client from seeing why. */
    static void discard(Request request, BodyLimits bounds, Scheduler scheduler, Runnable afterward) {
        var body = new RequestBody(request, bounds, scheduler, 0);
        body.isDiscarding = true;
        BackgroundTasks.whenDone(body, (ignored, failure) -> afterward.run());
        body.begin();
    }

    /** Releases the reserved memory. Must be called once the body is no longer needed. */
    void release() {
        bounds.reservedBytes.addAndGet(-reserved);
        reserved = 0;
    }

    private void begin() {
        var announced = request.getLength();
        if (announced > (long) bounds.bodyBytes + bounds.discardedBytes) {
            completeExceptionally(tooLarge());
        } else {
            isDiscarding |= announced > bounds.bodyBytes;
            run();
        }
    }

    @Override
    public void run() {
        while (true) {
            var chunk = request.read();
            if (chunk == null) {
                startTimeout();
                request.demand(this);
                return;
            }
            if (Content.Chunk.isFailure(chunk)) {
                cancelTimeout();
                completeExceptionally(chunk.getFailure());
                return;
            }
            var goesOn = append(chunk.getByteBuffer());
            var last = chunk.isLast();
            chunk.release();
            if (!goesOn) {
                cancelTimeout();
                return;
            }
            if (last) {
                cancelTimeout();
                finish();
                return;
            }
        }
    }

    /** Appends or discards a chunk of the body, and returns whether reading should continue. */
    private boolean append(ByteBuffer content) {
        var more = content.remaining();
        isDiscarding |= more > bounds.bodyBytes - length;
        if (!isDiscarding && more > bytes.length - length && !reserve(Math.max(length + more, grownSize()))) {
            lacksMemory = true;
            isDiscarding = true;
        }
        if (isDiscarding) {
            discarded += more;
            bytes = new byte[0];
            release();
            if (discarded > bounds.discardedBytes) {
                completeExceptionally(tooLarge());
                return false;
            }
            return true;
        }
        content.get(bytes, length, more);
        length += more;
        return true;
    }

    private int grownSize() {
        var expected = request.getLength() < 0 ? bounds.bodyBytes : request.getLength();
        return (int) Math.min(expected, Math.max(FIRST_BYTES, 2L * length));
    }

    private boolean reserve(int size) {
        var more = size <= UNRESERVED_BYTES_MAX ? 0 : size - reserved;
        if (more > 0 && bounds.reservedBytes.addAndGet(more) > allBodiesBytesMax) {
            bounds.reservedBytes.addAndGet(-more);
            return false;
        }
        reserved += more;
        bytes = Arrays.copyOf(bytes, size);
        return true;
    }

    private void finish() {
        if (lacksMemory && length + discarded <= bounds.bodyBytes) {
            completeExceptionally(CmqError.INTERFACE_FREQUENCY.naming("too many concurrent large requests"));
        } else if (isDiscarding) {
            completeExceptionally(tooLarge());
        } else {
            complete(bytes.length == length ? bytes : Arrays.copyOf(bytes, length));
        }
    }

    private CmqException tooLarge() {
        var size = request.getLength() >= 0 ? request.getLength() : length + discarded;
        return CmqError.CANNOT_PARSE.because("body", size + " bytes", "at most " + bounds.bodyBytes);
    }

    private void startTimeout() {
        if (timeout == null) {
            var endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
            timeout = scheduler.schedule(
                    () -> endPoint.close(new TimeoutException("timed out while reading the request body")),
                    bounds.timeoutMillis,
                    TimeUnit.MILLISECONDS);
        }
    }

    private void cancelTimeout() {
        if (timeout != null) {
            timeout.cancel();
        }
    }

    /** The limits that apply to all request bodies of a server. */
    static final class BodyLimits {
        private final int bodyBytes;
        private final long discardedBytes;
        private final long allBodiesBytes;
        private final long anonymousBytes;
        private final long timeoutMillis;
        private final AtomicLong reservedBytes;

        BodyLimits(RestSettings settings) {
            this(
                    settings.maxRequestBytes(),
                    settings.maxBodyMemoryBytes(),
                    settings.requestTimeout().toMillis(),
                    new AtomicLong());
        }

        /** Returns the limits for larger bodies, which share the same memory. */
        BodyLimits times(int factor) {
            return new BodyLimits(factor * bodyBytes, allBodiesBytes, timeoutMillis, reservedBytes);
        }

        private BodyLimits(int bodyBytes, long allBodiesBytes, long timeoutMillis, AtomicLong reservedBytes) {
            this.bodyBytes = bodyBytes;
            this.discardedBytes = 8L * bodyBytes;
            this.allBodiesBytes = allBodiesBytes;
            this.anonymousBytes = Math.min(allBodiesBytes, Math.max(bodyBytes, allBodiesBytes / 4 * 3));
            this.timeoutMillis = timeoutMillis;
            this.reservedBytes = reservedBytes;
        }
    }
}
