/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.memory.ConversionMemory;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.apache.activemq.artemis.utils.ProxyProtocolUtil;
import org.apache.qpid.proton.engine.EndpointState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The memory for one converted message, from its request until the message is sent. A consumer has at most one. */
final class DeliveryReservation {
    private static final Logger LOG = LoggerFactory.getLogger(DeliveryReservation.class);
    private static final String ATTACHMENT = "quorummq-delivery-reservation";
    private static final Duration STALL_MAX = Duration.ofSeconds(30);
    private static final Duration LINK_CHECK_PAUSE = Duration.ofMillis(5);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    private final ConversionMemory memory;
    private final ConversionMemory.Reservation reserved;
    private final ServerConsumer consumer;
    private final Channel channel;
    private final ChannelFutureListener onClose = closed -> release();
    private final AtomicReference<State> state = new AtomicReference<>(State.UNUSED);
    private boolean isAwaited;
    private boolean wasAwaited;
    private boolean wasUsable;
    private volatile @Nullable Future<?> stallCheck;

    private enum State {
        UNUSED,
        SENDING,
        DECLINED,
        RELEASED
    }

    private DeliveryReservation(ConversionMemory memory, long bytes, ServerConsumer consumer, Channel channel) {
        this.memory = memory;
        this.reserved = memory.reserve(bytes);
        this.consumer = consumer;
        this.channel = channel;
    }

    static DeliveryReservation request(ConversionMemory memory, long bytes, ServerConsumer consumer, Channel channel) {
        var reservation = new DeliveryReservation(memory, bytes, consumer, channel);
        consumer.addAttachment(ATTACHMENT, reservation);
        channel.closeFuture().addListener(reservation.onClose);
        reservation.reserved.whenGranted(consumer.getQueue().getExecutor(), reservation::offer);
        return reservation;
    }

    static Optional<DeliveryReservation> of(ServerConsumer consumer) {
        return consumer.getAttachment(ATTACHMENT) instanceof DeliveryReservation last
                        && last.state.get() != State.RELEASED
                ? Optional.of(last)
                : Optional.empty();
    }

    /** Gives the consumer one round of deliveries to use the memory. Its message may have gone to another consumer. */
    private void offer() {
        promptIfAwaited();
        consumer.getQueue().getExecutor().execute(this::endOffer);
    }

    private synchronized void endOffer() {
        var queue = consumer.getQueue();
        var deliverLock = (ReentrantLock) ArtemisFields.QUEUE_DELIVER_LOCK.get((QueueImpl) queue);
        if (wasUsable && state.get() == State.UNUSED && deliverLock.isLocked()) {
            // A direct delivery on a producer's thread may be about to use the memory.
            queue.getExecutor().execute(this::endOffer);
        } else if (!wasAwaited) {
            withdrawIfBelow(Long.MAX_VALUE);
        } else if (state.compareAndSet(State.UNUSED, State.DECLINED)) {
            // Without a pause, consumers that are stopped or lack credit would pass the memory around in a busy loop.
            reserved.close();
            BackgroundTasks.after(channel.eventLoop(), RETRY_PAUSE, this::releaseAndPrompt);
        }
    }

    private void promptIfAwaited() {
        if (isAwaited() && !consumer.isClosed()) {
            consumer.promptDelivery();
        }
    }

    /** Returns whether a conversion can start. If not, the consumer is prompted when that changes. */
    synchronized boolean isUsable() {
        isAwaited = state.get() != State.UNUSED || !reserved.isHeld();
        wasAwaited |= isAwaited;
        wasUsable |= !isAwaited;
        return !isAwaited;
    }

    /** Waits for {@link #isUsable}, so that a denial cannot be missed. */
    synchronized boolean isAwaited() {
        return isAwaited;
    }

    boolean withdrawIfBelow(long bytes) {
        var isWithdrawn = reserved.bytes() < bytes && state.compareAndSet(State.UNUSED, State.RELEASED);
        if (isWithdrawn) {
            release();
        }
        return isWithdrawn;
    }

    boolean use() {
        var isUsed = reserved.isHeld() && state.compareAndSet(State.UNUSED, State.SENDING);
        if (isUsed) {
            reserved.begin(this::disconnect);
        }
        return isUsed;
    }

    void releaseWhenSent(SessionCallback session, long unsentBytes) {
        reserved.keepUnsent(unsentBytes);
        Runnable watch = () -> channel.eventLoop().execute(() -> {
            closeIfStalled(-1);
            // An AMQP connection has only scheduled its write by now.
            channel.eventLoop().execute(this::awaitSent);
        });
        if (session instanceof DeferredWriter writer) {
            writer.afterWrites(watch);
        } else {
            watch.run();
        }
    }

    private void awaitSent() {
        var first = channel.pipeline().firstContext();
        if (first == null || !channel.isActive()) {
            release();
        } else if (bytesInLink() > 0) {
            BackgroundTasks.after(channel.eventLoop(), LINK_CHECK_PAUSE, this::awaitSent);
        } else {
            // Writes complete in order. This one bypasses the encoders.
            channel.flush();
            first.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> releaseAndPrompt());
        }
    }

    private void releaseAndPrompt() {
        release();
        consumer.getQueue().getExecutor().execute(this::promptIfAwaited);
    }

    /** An AMQP link keeps a message while the connection is not writable or the client's session window is closed. */
    private long bytesInLink() {
        return consumer.getProtocolContext() instanceof ProtonServerSenderContext link
                        && link.getSender().getQueued() > 0
                        && link.getSender().getSession().getRemoteState() != EndpointState.CLOSED
                ? link.getSender().getSession().getOutgoingBytes()
                : 0;
    }

    private void closeIfStalled(long positionBefore) {
        var output = channel.unsafe().outboundBuffer();
        if (output == null || state.get() == State.RELEASED) {
            return;
        }
        // Heartbeats add to the output of a stalled connection, so its size does not show progress.
        var position = System.identityHashCode(output.current()) + output.currentProgress() + bytesInLink();
        if (position == positionBefore && memory.isBlockedByClients()) {
            disconnect();
        } else {
            stallCheck = channel.eventLoop()
                    .schedule(() -> closeIfStalled(position), STALL_MAX.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private void disconnect() {
        // Bypasses the TLS handler, whose orderly close would wait for the client.
        var first = channel.pipeline().firstContext();
        if (first != null) {
            LOG.warn(
                    "Closing the connection from {}: the client has not read a large message in time, and other"
                            + " consumers wait for its memory. Unacknowledged messages will be redelivered.",
                    ProxyProtocolUtil.getRemoteAddress(channel));
            var unused = first.close();
        }
    }

    private void release() {
        state.set(State.RELEASED);
        reserved.close();
        channel.closeFuture().removeListener(onClose);
        var check = stallCheck;
        if (check != null) {
            check.cancel(false);
        }
    }
}
