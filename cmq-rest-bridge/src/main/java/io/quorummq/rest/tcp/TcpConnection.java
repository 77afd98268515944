/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.tcp;

import io.quorummq.core.CmqException;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.rest.request.InFlightRequests;
import io.quorummq.rest.request.RequestRouter;
import io.quorummq.rest.transport.CmqEndPoint;
import io.quorummq.rest.transport.RestSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.IteratingCallback;
import org.jspecify.annotations.Nullable;

/**
 * A connection that carries the frames of a {@link TcpSession}. A frame consists of two zero bytes, the total length as
 * a four-byte little-endian integer, and the message. Reading is paused while the client has too many outstanding
 * requests or does not read its responses.
 */
public final class TcpConnection extends AbstractConnection implements Connection.UpgradeTo {
    private static final int HEAD_BYTES = 6;
    private static final int LINGER_MILLIS = 500;
    private static final int LOGIN_BYTES_MAX = 4096;
    private static final int HELD_BYTES_MAX = 4 << 20;

    /**
     * A fixed overhead charged for each request in addition to its size, so that the number of small requests is
     * limited too.
     */
    private static final int REQUEST_BYTES = 4096;

    private final CmqEndPoint endPoint;
    private final InFlightRequests inFlight;
    private final TcpSession session;
    private final TcpLimits bounds;
    private final ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private final Queue<OutgoingFrame> outgoing = new ConcurrentLinkedQueue<>();
    private final FrameWriter writer = new FrameWriter();
    private final AtomicLong held = new AtomicLong();
    private final AtomicLong reserved = new AtomicLong();
    private final AtomicInteger unanswered = new AtomicInteger();
    private final AtomicBoolean isPaused = new AtomicBoolean();
    private final AtomicBoolean isEnding = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private ByteBuffer input = BufferUtil.allocate(8192);
    private @Nullable ByteBuffer frame;

    /**
     * The limits that apply to all TCP connections.
     *
     * @param heldBytes reading from a connection is paused while its outstanding requests and unread responses take
     *     this many bytes
     * @param free the remaining memory for the requests of all connections
     */
    public record TcpLimits(int frameBytes, long heldBytes, AtomicLong free) {
        private static final int AROUND_BODIES_BYTES = 64 << 10;
        private static final int CONNECTIONS_TO_FILL = 8;

        public TcpLimits(RestSettings settings) {
            this(
                    settings.maxRequestBytes() + AROUND_BODIES_BYTES,
                    Math.min(HELD_BYTES_MAX, settings.maxBodyMemoryBytes() / CONNECTIONS_TO_FILL),
                    new AtomicLong(settings.maxBodyMemoryBytes()));
        }
    }

    private record OutgoingFrame(ByteBuffer bytes, Runnable whenGone) {}

    TcpConnection(
            CmqEndPoint endPoint,
            Executor executor,
            RequestRouter requests,
            TcpAuthenticator logins,
            TcpLimits bounds) {
        super(endPoint, executor);
        this.endPoint = endPoint;
        this.inFlight = requests.inFlight();
        this.bounds = bounds;
        endPoint.switchedToTcp();
        this.session = new TcpSession(requests, logins, endPoint.remoteAddress(), message -> send(message, () -> {}));
    }

    @Override
    public void onUpgradeTo(ByteBuffer read) {
        input = BufferUtil.allocate(Math.max(input.capacity(), read.remaining()));
        BufferUtil.append(input, read);
    }

    @Override
    public void onOpen() {
        super.onOpen();
        getExecutor().execute(this::onFillable);
    }

    @Override
    public void onFillable() {
        try {
            while (frame != null || held.get() < bounds.heldBytes) {
                var filled = input.hasRemaining() ? input.remaining() : endPoint.fill(input);
                if (filled <= 0) {
                    if (filled == 0) {
                        fillInterested();
                    } else {
                        close();
                    }
                    return;
                }
                if (!readFrame()) {
                    return;
                }
            }
            isPaused.set(true);
            release(0);
        } catch (IOException | CmqException broken) {
            endPoint.close(broken);
        }
    }

    /** Consumes the available input for one frame, and returns whether reading should continue. */
    private boolean readFrame() throws IOException {
        var target = frame == null ? head : frame;
        var count = Math.min(input.remaining(), target.remaining());
        target.put(input.slice(input.position(), count));
        input.position(input.position() + count);
        if (target.hasRemaining()) {
            return true;
        }
        if (frame == null) {
            frame = allocateFrame();
            return true;
        }
        frame = null;
        // Restart the header deadline, which applies to each frame separately.
        endPoint.requestBegan();
        endPoint.requestEnded();
        perform(target.flip());
        return session.isLoggedIn();
    }

    private ByteBuffer allocateFrame() throws IOException {
        var length = head.getInt(2) - HEAD_BYTES;
        if (head.getShort(0) != 0
                || length <= 0
                || length > (session.isLoggedIn() ? bounds.frameBytes : LOGIN_BYTES_MAX)) {
            throw new IOException("invalid CMQ frame header, with a declared length of " + length + " bytes");
        }
        head.clear();
        if (length > LOGIN_BYTES_MAX) {
            reserved.addAndGet(length);
            if (bounds.free.addAndGet(-length) < 0 || !endPoint.isOpen()) {
                bounds.free.addAndGet(reserved.getAndSet(0));
                throw new IOException(
                        "too many concurrent large requests: the memory for incoming requests is exhausted, so this connection is closed");
            }
        }
        return ByteBuffer.allocate(length);
    }

    private void perform(ByteBuffer request) {
        // Counted before the check, so that a stop cannot end the output while the request executes.
        inFlight.requestStarted();
        unanswered.incrementAndGet();
        if (inFlight.isDraining()) {
            // Drop the request without a response, so that the client retries it on another node. In-flight requests
            // receive their responses before the connection is closed.
            bounds.free.addAndGet(reserved.getAndSet(0));
            finishRequest();
            return;
        }
        var cost = request.remaining() + REQUEST_BYTES;
        var response = handle(request);
        var memory = reserved.getAndSet(0);
        held.addAndGet(cost);
        BackgroundTasks.whenDone(response, (message, bug) -> {
            bounds.free.addAndGet(memory);
            Runnable end = () -> {
                finishRequest();
                release(cost);
                if (bug != null || !session.isLoggedIn()) {
                    close();
                }
            };
            if (bug == null) {
                send(message, end);
            } else {
                end.run();
                throw new IllegalStateException(
                        "a request failed without producing a response,"
                                + " so its CMQ TCP connection is closed; this is an internal error",
                        bug);
            }
        });
    }

    private CompletableFuture<byte[]> handle(ByteBuffer request) {
        try {
            return session.handleFrame(request);
        } catch (RuntimeException | Error unreadable) {
            finishRequest();
            throw unreadable;
        }
    }

    private void finishRequest() {
        if (unanswered.decrementAndGet() == 0 && inFlight.isDraining()) {
            endOutput();
        }
        inFlight.requestFinished();
    }

    /** Gives the client a moment to close first. A request to a closed socket would reset it, and discard responses. */
    private void endOutput() {
        if (!isEnding.getAndSet(true)) {
            inFlight.requestStarted();
            endPoint.shutdownOutput();
            BackgroundTasks.whenDone(
                    closed.completeOnTimeout(null, LINGER_MILLIS, TimeUnit.MILLISECONDS),
                    (done, failure) -> inFlight.requestFinished());
        }
    }

    private void send(byte[] message, Runnable whenGone) {
        var length = HEAD_BYTES + message.length;
        held.addAndGet(length);
        var bytes = ByteBuffer.allocate(length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putShort((short) 0)
                .putInt(length)
                .put(message)
                .flip();
        var written = endPoint.addResponse(length, outgoing.isEmpty());
        outgoing.add(new OutgoingFrame(bytes, () -> {
            written.run();
            release(length);
            whenGone.run();
        }));
        writer.iterate();
    }

    private void release(long bytes) {
        if (held.addAndGet(-bytes) < bounds.heldBytes && isPaused.compareAndSet(true, false) && endPoint.isOpen()) {
            getExecutor().execute(this::onFillable);
        }
    }

    @Override
    public void onClose(@Nullable Throwable cause) {
        super.onClose(cause);
        bounds.free.addAndGet(reserved.getAndSet(0));
        session.closed();
        closed.complete(null);
    }

    /** Writes frames sequentially. It continues after a failure, so that the memory of every frame is released. */
    private final class FrameWriter extends IteratingCallback {
        @Override
        protected IteratingCallback.Action process() {
            var next = outgoing.poll();
            if (next == null) {
                return IteratingCallback.Action.IDLE;
            }
            Runnable gone = () -> {
                next.whenGone.run();
                succeeded();
            };
            endPoint.write(
                    Callback.from(gone, failure -> {
                        endPoint.close(failure);
                        gone.run();
                    }),
                    next.bytes);
            return IteratingCallback.Action.SCHEDULED;
        }
    }
}
