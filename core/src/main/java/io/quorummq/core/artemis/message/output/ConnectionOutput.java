/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.output;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.util.AttributeKey;
import io.quorummq.core.memory.SocketMemory;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.remoting.Connection;
import org.apache.activemq.artemis.spi.core.remoting.ReadyListener;
import org.apache.activemq.artemis.utils.ProxyProtocolUtil;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes on their way to one socket in the {@link SocketMemory}, and decides whether the connection gets another
 * message. Netty's water marks alone would miss what is queued for the event loop or held by Proton, and ignore the other
 * connections.
 *
 * <p>A delivery first counts as <em>queued</em>, with its estimated size. A check follows the deliveries to the event loop, and
 * replaces their estimate with what is still <em>buffered</em> there. The handler is next to the socket, so it works alike with
 * TLS and WebSocket.
 */
public final class ConnectionOutput extends ChannelOutboundHandlerAdapter {
    /** The most that is queued for one connection, apart from its last message. */
    public static final int WINDOW_BYTES_MAX = 256 << 10;

    /** How long a client may read nothing while its backlog or its converted message exceeds a limit. */
    public static final Duration STALL_MAX = Duration.ofSeconds(10);

    /** Queued bytes are counted and checked in these steps. Smaller messages are delivered even if the memory is full. */
    private static final int STEP_BYTES = 16 << 10;

    /** One connection may queue this fraction (one in N) of the free memory. */
    private static final int WINDOWS_IN_FREE_MEMORY = 64;

    private static final Duration PROGRESS_INTERVAL = SocketMemory.STALL_MIN.dividedBy(4);
    private static final AttributeKey<ConnectionOutput> KEY = AttributeKey.valueOf(ConnectionOutput.class, "output");

    private final Channel channel;
    private final SocketMemory memory;
    private final SocketMemory.Account account;
    private final AmqpOutput amqp;
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong progress = new AtomicLong();
    private final AtomicBoolean isCheckDue = new AtomicBoolean();
    private final Set<ReadyListener> denied = ConcurrentHashMap.newKeySet();

    @SuppressWarnings("UnnecessaryLambda") // The memory keeps one entry for each instance.
    private final Runnable resumeLater = () -> execute(this::onMemoryAvailable);

    private volatile Executor protocolWrites = Runnable::run;
    private volatile boolean isSocketFull;
    private volatile boolean isMemoryAwaited;

    // These fields are confined to the event loop.
    private final List<ReservedDelivery> reserved = new ArrayList<>();
    private @Nullable ChannelHandlerContext socket;
    private long bufferedBytes;
    private long position;
    private boolean isWaiting;
    private boolean isDrainAwaited;
    private boolean isProgressWatched;

    private record ReservedDelivery(ServerConsumer consumer, long bytes, Runnable whenSent) {}

    private ConnectionOutput(RemotingConnection connection, Channel channel, SocketMemory memory) {
        this.channel = channel;
        this.memory = memory;
        this.account = memory.open(this::clientAddress, this::abort);
        this.amqp = new AmqpOutput(connection);
    }

    /** Returns the output of a connection, and installs it on the first call. Returns null if there is no socket. */
    public static @Nullable ConnectionOutput install(RemotingConnection connection, SocketMemory memory) {
        if (!(connection.getTransportConnection() instanceof NettyConnection netty)) {
            return null;
        }
        var channel = netty.getChannel();
        var created = new ConnectionOutput(connection, channel, memory);
        var earlier = channel.attr(KEY).setIfAbsent(created);
        if (earlier != null) {
            return earlier;
        }
        channel.pipeline().addFirst(created);
        if (connection instanceof ActiveMQProtonRemotingConnection amqp
                && amqp.getAmqpConnection().isBrokerConnection()) {
            channel.pipeline().addFirst(new OutgoingWritability(netty));
        }
        var _ = channel.closeFuture().addListener(closed -> created.measure());
        return created;
    }

    /** Returns the installed output, or null if the connection has no socket. */
    public static @Nullable ConnectionOutput of(Connection transport) {
        return transport instanceof NettyConnection netty
                ? netty.getChannel().attr(KEY).get()
                : null;
    }

    /** Declares that the protocol passes its messages to the channel later, in the order of this executor. */
    public void followWritesOf(Executor protocol) {
        protocolWrites = protocol;
    }

    /** Returns whether the consumer may get so many bytes now. If not, the listener is called when that may have changed. */
    public boolean admits(ServerConsumer consumer, long bytes, ReadyListener retry) {
        if (hasMemory(bytes) && hasRoomInWindow(consumer)) {
            return true;
        }
        denied.add(retry);
        if (!hasMemory(bytes)) {
            // A stalled connection does not compete for the memory. It is resumed when its data has drained.
            if (!isSocketFull && !amqp.isBehind(consumer)) {
                isMemoryAwaited = true;
                memory.whenAvailable(resumeLater);
            }
            return false;
        }
        // The room may have appeared before the listener was added.
        return hasRoomInWindow(consumer);
    }

    /** Returns whether the consumer may get a message of any size now. */
    public boolean hasRoom(ServerConsumer consumer) {
        return memory.freeBytes() > 0 && hasRoomInWindow(consumer);
    }

    private boolean hasMemory(long bytes) {
        return bytes <= STEP_BYTES || memory.freeBytes() > 0;
    }

    private boolean hasRoomInWindow(ServerConsumer consumer) {
        var free = memory.freeBytes();
        var window = Math.clamp(free / WINDOWS_IN_FREE_MEMORY, STEP_BYTES, WINDOW_BYTES_MAX);
        return !isSocketFull && queuedBytes.get() < window && !amqp.isBehind(consumer);
    }

    /** Counts bytes that have just been passed to the protocol. */
    public void onQueued(long bytes) {
        if (addQueued(bytes) >= STEP_BYTES) {
            check();
        }
    }

    /** Counts a piece of a large message that is being streamed. */
    public void onChunk(long bytes) {
        progress.incrementAndGet();
        onQueued(bytes);
    }

    private long addQueued(long change) {
        var queued = queuedBytes.addAndGet(change);
        var steps = queued / STEP_BYTES - (queued - change) / STEP_BYTES;
        if (steps != 0) {
            account.add(steps * STEP_BYTES);
        }
        return queued;
    }

    /**
     * Exempts a delivery that has just been passed to the protocol, because its memory is reserved elsewhere.
     *
     * @param whenSent runs when the socket has accepted the delivery, or has closed
     */
    public void onReserved(ServerConsumer consumer, long bytes, Runnable whenSent) {
        afterWrites(() -> {
            reserved.add(new ReservedDelivery(consumer, bytes, whenSent));
            channel.flush();
            channel.unsafe().flush(); // The pipeline only schedules its flush.
            measure();
        });
    }

    /** Returns for how long data has waited without the client reading any. */
    public Duration stalledFor() {
        return account.stalledFor();
    }

    /** Returns whether the client could take a message that was denied because the memory is full. */
    public boolean isMemoryAwaited() {
        return isMemoryAwaited;
    }

    /**
     * Returns a number that changes while the client is reading a large message or data that had to wait for it, and whenever
     * its wait for the memory ends.
     */
    public long progress() {
        return progress.get();
    }

    public Channel channel() {
        return channel;
    }

    public String clientAddress() {
        return String.valueOf(ProxyProtocolUtil.getRemoteAddress(channel));
    }

    /** Closes the connection because of its unsent data, and counts that with the closures of the memory. */
    public void evict() {
        account.countClosure();
        abort();
    }

    /** Closes the socket and discards its data. The orderly close of TLS would wait for the client. */
    public void abort() {
        account.close();
        execute(() -> channel.unsafe().close(channel.voidPromise()));
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        socket = context;
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
        var buffer = channel.unsafe().outboundBuffer();
        if (buffer != null && !buffer.isEmpty()) {
            isSocketFull = true;
            check();
        } else if (isWaiting) {
            check();
        }
    }

    private void check() {
        if (!isCheckDue.get() && !isCheckDue.getAndSet(true)) {
            var covered = queuedBytes.get();
            afterWrites(() -> {
                // The next check may start as soon as the flag is clear, and must not cover these bytes again.
                addQueued(-covered);
                isCheckDue.set(false);
                measure();
                if (queuedBytes.get() >= STEP_BYTES) {
                    check();
                }
                resumeDenied();
            });
        }
    }

    private void afterWrites(Runnable task) {
        // An AMQP connection only schedules its write when the delivery reaches the event loop.
        protocolWrites.execute(() -> execute(() -> execute(task)));
    }

    private void execute(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException stopped) {
            account.close();
        }
    }

    private void measure() {
        var buffer = channel.unsafe().outboundBuffer();
        if (buffer == null) {
            isSocketFull = true;
            account.close();
            releaseReserved(true);
            return;
        }
        isSocketFull = !buffer.isEmpty();
        var inProton = amqp.measure();
        releaseReserved(false);
        // Heartbeats add to the output of a stalled connection, so its size does not show progress.
        recordProgress(
                isSocketFull ? System.identityHashCode(buffer.current()) + buffer.currentProgress() : inProton,
                isSocketFull || inProton > 0);
        var bytes = inProton + (isSocketFull ? buffer.totalPendingWriteBytes() : 0);
        for (var delivery : reserved) {
            bytes = Math.max(0, bytes - delivery.bytes());
        }
        if (bytes != bufferedBytes) {
            account.add(bytes - bufferedBytes);
            bufferedBytes = bytes;
        }
        if (isSocketFull && !isDrainAwaited) {
            isDrainAwaited = true;
            // Writes complete in order. This one bypasses the encoders.
            var _ = Objects.requireNonNull(socket)
                    .writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(drained -> {
                        isDrainAwaited = false;
                        onProgress();
                        check();
                    });
        }
    }

    private void releaseReserved(boolean isClosed) {
        for (var each = reserved.iterator(); each.hasNext(); ) {
            var delivery = each.next();
            if (isClosed || !(isSocketFull || amqp.isBehind(delivery.consumer()))) {
                each.remove();
                delivery.whenSent().run();
            }
        }
    }

    private void recordProgress(long newPosition, boolean hasUnsent) {
        if (isWaiting && (newPosition != position || !hasUnsent)) {
            onProgress();
        }
        position = newPosition;
        isWaiting = hasUnsent;
        if (hasUnsent) {
            account.startWaiting();
        }
        if (hasUnsent && !isProgressWatched && !channel.eventLoop().isShuttingDown()) {
            isProgressWatched = true;
            BackgroundTasks.after(channel.eventLoop(), PROGRESS_INTERVAL, () -> {
                isProgressWatched = false;
                measure();
                resumeDenied();
            });
        }
    }

    private void onProgress() {
        progress.incrementAndGet();
        account.stopWaiting();
    }

    private void onMemoryAvailable() {
        progress.incrementAndGet();
        isMemoryAwaited = false;
        resumeDenied();
    }

    private void resumeDenied() {
        if (!isSocketFull && !denied.isEmpty()) {
            for (var listener : List.copyOf(denied)) {
                denied.remove(listener);
                listener.readyForWriting();
            }
        }
    }
}
