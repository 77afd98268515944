/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.memory.ConversionMemory;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.activemq.artemis.spi.core.remoting.ReadyListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One end of the connection between a shard that has clients and a shard that owns their queues. Frames arrive in order,
 * because each direction has one packet in flight. Nothing is repeated: an end discards the link when a packet or a heartbeat fails.
 */
final class Link {
    private static final Logger LOG = LoggerFactory.getLogger(Link.class);
    private static final Duration HEARTBEAT_PERIOD = Duration.ofMillis(500);

    /** A failure that takes longer counts as a timeout, whatever reports it. */
    private static final Duration REJECTION_MAX = Duration.ofSeconds(1);

    /** A shard that takes longer to confirm a packet is left out of the searches that can do without it. */
    private static final Duration CONFIRMATION_MAX = Duration.ofMillis(500);

    private static final int PACKET_BYTES_MAX = 1 << 20;

    /** Beyond this, consumers get no messages until the link has caught up. */
    private static final long BACKLOG_BYTES_MAX = 2 << 20;

    private static final int ENCODING_COPIES = 4;

    private final RemoteContext context;
    private final int peer;
    private final long id;
    private final boolean isOwner;
    private final Executor incoming;
    private final Listener listener;
    private final ArrayDeque<byte[]> backlog = new ArrayDeque<>();
    private final Set<ReadyListener> blocked = new LinkedHashSet<>();
    private long backlogBytes;
    private boolean isSending;
    private long sentNanos = System.nanoTime();

    private volatile @Nullable Long unconfirmedSinceNanos;
    private volatile boolean isEstablished;
    private volatile boolean isClosed;
    private volatile boolean hasTimedOut;

    /** Handles the events of a link, one at a time and in order. */
    interface Listener {
        void onFrame(Frame frame) throws Exception;

        /** Follows the last frame of each packet, even if the link was closed meanwhile. */
        default void onPacketEnd() {}

        void onClosed();
    }

    /**
     * Creates an end.
     *
     * @param incoming the ordered executor on which the listener is called
     */
    Link(RemoteContext context, int peer, long id, boolean isOwner, Executor incoming, Listener listener) {
        this.context = context;
        this.peer = peer;
        this.id = id;
        this.isOwner = isOwner;
        this.isEstablished = isOwner;
        this.incoming = incoming;
        this.listener = listener;
    }

    long id() {
        return id;
    }

    int peer() {
        return peer;
    }

    /** Returns whether the other end has accepted the link. */
    boolean isEstablished() {
        return isEstablished;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Returns whether the link was closed because the other end was silent, so that the next attempt may take long too. */
    boolean hasTimedOut() {
        return hasTimedOut;
    }

    /** Returns whether the other end is late with the confirmation of a packet. */
    boolean isStalled() {
        var since = unconfirmedSinceNanos;
        return since != null && System.nanoTime() - since > CONFIRMATION_MAX.toNanos();
    }

    /** Returns whether the other end has processed all frames so far. */
    synchronized boolean isFlushed() {
        return !isSending;
    }

    /** Sends a frame unless the link is closed. */
    void send(Frame frame) {
        enqueue(FrameCodec.encode(frame), 0);
    }

    /**
     * Sends a frame with a large body. It counts as backlog while it is read, because otherwise every thread could add one
     * before the link stops taking messages.
     */
    void sendLarge(long bytes, Supplier<Frame> frame) {
        addBacklog(bytes);
        byte[] encoded;
        try {
            encoded = ConversionMemory.ofThisProcess()
                    .compute(ENCODING_COPIES * bytes, () -> FrameCodec.encode(frame.get()));
        } catch (RuntimeException e) {
            addBacklog(-bytes); // The next heartbeat wakes the blocked consumers.
            throw e;
        }
        enqueue(encoded, bytes);
    }

    private synchronized void addBacklog(long bytes) {
        backlogBytes += bytes;
    }

    private synchronized void enqueue(byte[] frame, long countedBytes) {
        if (!isClosed) {
            backlog.add(frame);
            backlogBytes += frame.length - countedBytes;
            startSending();
        }
    }

    /** Returns whether the link takes more messages. If it does not, the listener is called when it does. */
    synchronized boolean isWritable(ReadyListener whenWritable) {
        if (backlogBytes > BACKLOG_BYTES_MAX) {
            blocked.add(whenWritable);
        }
        return !isClosed && backlogBytes <= BACKLOG_BYTES_MAX;
    }

    /** Sends on another thread, so that the frames of one delivery round or one network read share a packet. */
    private void startSending() {
        if (!isSending) {
            isSending = true;
            context.execute(this::sendPacket);
        }
    }

    private void sendPacket() {
        var frames = new ArrayList<byte[]>();
        var unblocked = new ArrayList<ReadyListener>(0);
        synchronized (this) {
            var bytes = 0L;
            while (!backlog.isEmpty() && bytes < PACKET_BYTES_MAX) {
                bytes += backlog.getFirst().length;
                frames.add(backlog.removeFirst());
            }
            backlogBytes -= bytes;
            unblocked.addAll(blocked);
            blocked.clear();
        }
        unblocked.forEach(ReadyListener::readyForWriting);
        var toOwner = isEstablished ? Packet.Kind.TO_OWNER : Packet.Kind.OPEN;
        var packet = new Packet(isOwner ? Packet.Kind.TO_PROXY : toOwner, context.shard(), id, frames);
        var begun = System.nanoTime();
        unconfirmedSinceNanos = begun;
        BackgroundTasks.whenDone(context.call(peer, packet), (response, failure) -> {
            if (failure == null) {
                onPacketSent();
            } else {
                LOG.debug("Discarding the link to shard {}", peer, failure);
                hasTimedOut = System.nanoTime() - begun > REJECTION_MAX.toNanos();
                close();
            }
        });
    }

    private synchronized void onPacketSent() {
        isEstablished = true;
        unconfirmedSinceNanos = null;
        isSending = false;
        sentNanos = System.nanoTime();

        if (!backlog.isEmpty()) {
            startSending();
        }
    }

    /** Handles a packet, and completes when its frames have been processed. */
    CompletableFuture<byte[]> receive(Packet packet) {

        return CompletableFuture.supplyAsync(() -> process(packet), incoming);
    }

    private byte[] process(Packet packet) {
        try {
            for (var frame : packet.frames()) {
                if (!isClosed) {
                    listener.onFrame(FrameCodec.decode(frame));
                }
            }
        } catch (Exception e) {
            if (!context.isStopping()) {
                LOG.warn("Failed to process a request of shard {}. The clients that use it will reconnect.", peer, e);
            }
            close();
        }
        listener.onPacketEnd();
        if (isClosed) {
            throw new IllegalStateException("the link was discarded");
        }
        return new byte[0];
    }

    /** Sends a heartbeat if one is due. Must be called several times a second. */
    synchronized void check() {
        if (!isClosed && (!isEstablished || System.nanoTime() - sentNanos >= HEARTBEAT_PERIOD.toNanos())) {
            startSending();
        }
    }

    void close() {
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            backlog.clear();
            blocked.clear();
        }
        if (isEstablished) {
            var notice = new Packet(isOwner ? Packet.Kind.OWNER_CLOSED : Packet.Kind.PROXY_CLOSED, context.shard(), id);
            // If the notice is lost, the other end finds out with its next heartbeat.
            var _ = context.call(peer, notice);
        }
        context.execute(incoming, listener::onClosed);
    }
}
