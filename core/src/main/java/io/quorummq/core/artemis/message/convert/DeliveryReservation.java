/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.message.output.ConnectionOutput;
import io.quorummq.core.memory.ConversionMemory;
import io.quorummq.core.memory.SocketMemory;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The memory for one converted message, from its request until the message is sent. A consumer has at most one. */
final class DeliveryReservation {
    private static final Logger LOG = LoggerFactory.getLogger(DeliveryReservation.class);
    private static final LogLimiter WARNINGS = new LogLimiter(Duration.ofMinutes(1), System::nanoTime);
    private static final String ATTACHMENT = "quorummq-delivery-reservation";
    private static final Duration STALL_CHECK_PAUSE = Duration.ofMillis(500);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

    /** With more waiting conversions, the last would have to wait for many batches of stalled clients. */
    private static final int CROWD = 100;

    private final ConversionMemory memory;
    private final ConversionMemory.Reservation reserved;
    private final ServerConsumer consumer;
    private final ConnectionOutput output;
    private final Channel channel;
    private final ChannelFutureListener onClose = closed -> release();
    private final AtomicReference<State> state = new AtomicReference<>(State.UNUSED);
    private boolean isAwaited;
    private boolean wasAwaited;
    private boolean wasUsable;

    private enum State {
        UNUSED,
        SENDING,
        DECLINED,
        RELEASED
    }

    private DeliveryReservation(ConversionMemory memory, long bytes, ServerConsumer consumer, ConnectionOutput output) {
        this.memory = memory;
        this.reserved = memory.reserve(bytes);
        this.consumer = consumer;
        this.output = output;
        this.channel = output.channel();
    }

    static DeliveryReservation request(
            ConversionMemory memory, long bytes, ServerConsumer consumer, ConnectionOutput output) {
        var reservation = new DeliveryReservation(memory, bytes, consumer, output);
        consumer.addAttachment(ATTACHMENT, reservation);
        output.channel().closeFuture().addListener(reservation.onClose);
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

    boolean isInLine() {
        return state.get() == State.UNUSED && !reserved.isHeld();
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

    void releaseWhenSent(long unsentBytes) {
        reserved.keepUnsent(unsentBytes);
        output.onReserved(consumer, unsentBytes, this::releaseAndPrompt);
        closeIfStalled();
    }

    private void releaseAndPrompt() {
        release();
        consumer.getQueue().getExecutor().execute(this::promptIfAwaited);
    }

    private void closeIfStalled() {
        if (state.get() == State.RELEASED) {
            return;
        }
        var patience = memory.waitingCount() > CROWD ? SocketMemory.STALL_MIN : ConnectionOutput.STALL_MAX;
        if (output.stalledFor().compareTo(patience) >= 0 && memory.isBlockedByClients()) {
            disconnect();
        } else {
            BackgroundTasks.after(channel.eventLoop(), STALL_CHECK_PAUSE, this::closeIfStalled);
        }
    }

    private void disconnect() {
        LOG.atLevel(WARNINGS.allows() ? Level.WARN : Level.DEBUG)
                .log(
                        "Closing the connection from {}: the client has not read a large message in time, and other"
                                + " consumers wait for its memory. Unacknowledged messages will be redelivered.",
                        output.clientAddress());
        output.evict();
    }

    private void release() {
        state.set(State.RELEASED);
        reserved.close();
        channel.closeFuture().removeListener(onClose);
    }
}
