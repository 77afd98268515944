/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import io.quorummq.core.memory.SocketMemory;
import io.quorummq.rest.request.ClientConnection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Executor;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.NanoTime;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * A socket endpoint that can detect a client disconnect while no read is in progress. Jetty reads a connection only
 * between requests, so it does not notice a client that disconnects while its request is waiting.
 *
 * <p>Detection works by reading ahead. Any data found instead of the end of the stream, such as a pipelined request or
 * a TLS close notification, is buffered and returned by the next read. Detection stops when that small buffer is full.
 */
public final class CmqEndPoint extends SocketChannelEndPoint implements ClientConnection {
    private static final int READ_AHEAD_BYTES = 1024;

    /** Smaller responses are included in the fixed cost of a connection. */
    private static final int COUNTED_BYTES_MIN = 4096;

    private final Executor executor;
    private final long headMillisMax;
    private final HeaderMemory headerMemory;
    private final SocketMemory.Account unsent;
    private boolean isHttp = true;
    private long headerBytes;
    private long reservedHeaderBytes;
    private boolean inRequest;
    private boolean headBegan;
    private long headBeganAt;
    private @Nullable Runnable whenClosed;
    private @Nullable ByteBuffer readAhead;
    private boolean ended;

    CmqEndPoint(
            SocketChannel channel,
            ManagedSelector selector,
            SelectionKey key,
            Scheduler scheduler,
            Executor executor,
            long headMillisMax,
            HeaderMemory headerMemory,
            SocketMemory responses) {
        super(channel, selector, key, scheduler);
        this.executor = executor;
        this.headMillisMax = headMillisMax;
        this.headerMemory = headerMemory;
        this.unsent = responses.open(
                this::remoteAddress, () -> close(new IOException("unread responses exceed their memory limit")));
    }

    /** Returns the socket endpoint of a connection, unwrapping the TLS layer if there is one. */
    public static CmqEndPoint of(EndPoint endPoint) {
        var inner = endPoint;
        while (inner instanceof EndPoint.Wrapper wrapper) {
            inner = wrapper.unwrap();
        }
        return (CmqEndPoint) inner;
    }

    /**
     * Counts a response that is about to be written, which may close connections. The messages in their responses are
     * redelivered when their leases expire.
     *
     * @param isAlone whether no other response waits for this connection
     * @return the task to run when the write has ended, successfully or not
     */
    public Runnable addResponse(int bytes, boolean isAlone) {
        return isAlone && bytes < COUNTED_BYTES_MIN ? () -> {} : unsent.addWrite(bytes);
    }

    /** Records that the request line and headers of a request have been received. */
    public synchronized void requestBegan() {
        inRequest = true;
        headerBytes = 0;
        headBegan = false;
    }

    /** Records that the connection uses CMQ's TCP protocol, whose frames have a separate memory limit. */
    public synchronized void switchedToTcp() {
        isHttp = false;
    }

    /**
     * Returns whether the connection should be closed after the current response, to free the memory reserved for its
     * headers.
     */
    public synchronized boolean holdsScarceMemory() {
        return reservedHeaderBytes > 0 && headerMemory.isLow();
    }

    /** Records that the response has been sent, so any further input belongs to the next request. */
    public synchronized void requestEnded() {
        inRequest = false;
    }

    @Override
    public void watch(Runnable task) {
        synchronized (this) {
            if (!ended && isOpen()) {
                whenClosed = task;
            }
        }
        if (isWatched()) {
            super.needsFillInterest();
        } else {
            executor.execute(task);
        }
    }

    /** Returns the client's IP address and port, for logging. */
    @Override
    public String remoteAddress() {
        return getRemoteSocketAddress() instanceof InetSocketAddress client && client.getAddress() != null
                ? client.getAddress().getHostAddress() + ":" + client.getPort()
                : String.valueOf(getRemoteSocketAddress());
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public synchronized void stopWatching(Runnable task) {
        if (whenClosed == task) {
            whenClosed = null;
        }
    }

    /**
     * Checks for a disconnect when the socket has become readable. Runs on the selector thread; no other code reads
     * from the socket while it is being watched.
     */
    @Override
    public @Nullable Runnable onSelected() {
        var task = super.onSelected();
        if (isWatched() && !isFillInterested()) {
            var closed = checkForDisconnect();
            if (closed != null) {
                executor.execute(closed);
            } else if (isWatched()) {
                super.needsFillInterest();
            }
        }
        return task;
    }

    @Override
    public int fill(ByteBuffer buffer) throws IOException {
        synchronized (this) {
            if (readAhead != null) {
                var kept = readAhead;
                var filled = BufferUtil.append(buffer, kept);
                if (!kept.hasRemaining()) {
                    readAhead = null;
                }
                return filled;
            }
            var filled = super.fill(buffer);
            if (filled > 0 && !inRequest) {
                checkHeaderDeadline();
                reserveHeaderMemory(filled);
            }
            return filled;
        }
    }

    @Override
    protected void needsFillInterest() {
        synchronized (this) {
            if (readAhead == null) {
                super.needsFillInterest();
                return;
            }
        }
        executor.execute(() -> getFillInterest().fillable());
    }

    @Override
    public void onClose(@Nullable Throwable cause) {
        Runnable task;
        synchronized (this) {
            task = whenClosed;
            whenClosed = null;
            ended = true;
            headerMemory.release(reservedHeaderBytes);
            reservedHeaderBytes = 0;
        }
        super.onClose(cause);
        if (task != null) {
            executor.execute(task);
        }
    }

    /**
     * Enforces the deadline for the request line and headers. A client could evade the idle timeout by sending an
     * occasional byte, but every read passes through this check.
     */
    private void checkHeaderDeadline() throws IOException {
        if (!headBegan) {
            headBegan = true;
            headBeganAt = NanoTime.now();
        } else if (NanoTime.millisSince(headBeganAt) > headMillisMax) {
            throw new EofException("the request headers were not received within " + headMillisMax + " ms");
        }
    }

    private void reserveHeaderMemory(int filled) throws IOException {
        headerBytes += filled;
        var missing = headerBytes - HeaderMemory.UNRESERVED_BYTES - reservedHeaderBytes;
        if (isHttp && missing > 0 && isOpen()) {
            if (!headerMemory.tryReserve(missing)) {
                throw new EofException("too many connections are sending large headers at the same time");
            }
            reservedHeaderBytes += missing;
        }
    }

    private synchronized boolean isWatched() {
        return whenClosed != null;
    }

    /** Reads ahead and returns the task to run if the client has closed the connection, or null otherwise. */
    private synchronized @Nullable Runnable checkForDisconnect() {
        var task = whenClosed;
        if (task == null) {
            return null;
        }
        var buffer = readAhead == null ? BufferUtil.allocate(READ_AHEAD_BYTES) : readAhead;
        int filled;
        try {
            filled = super.fill(buffer);
        } catch (IOException broken) {
            filled = -1;
        }
        if (filled < 0) {
            ended = true;
            whenClosed = null;
            return task;
        }
        if (buffer.hasRemaining()) {
            readAhead = buffer;
        }
        if (BufferUtil.space(buffer) == 0) {
            whenClosed = null;
        }
        return null;
    }
}
