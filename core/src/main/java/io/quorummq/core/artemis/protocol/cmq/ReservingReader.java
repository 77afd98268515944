/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.cmq;

import io.quorummq.core.artemis.message.convert.ConversionCost;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.ReceivedMessageReader;
import io.quorummq.core.artemis.storage.message.ConversionSizeLimit;
import io.quorummq.core.memory.ConversionMemory;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.Receiver;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.visibility.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.jspecify.annotations.Nullable;

/** Lets one receive request take a large message only when there is memory for its body, which it holds until the response. */
final class ReservingReader implements ReceivedMessageReader<Delivery> {
    private final GateQueue queue;
    private final ConversionMemory memory;
    private final Receiver receiver;
    private final List<ConversionMemory.Reservation> used = new ArrayList<>();
    private ConversionMemory.@Nullable Reservation next;
    private boolean isRewinding;
    private boolean isClosed;

    ReservingReader(GateQueue queue, ConversionMemory memory, Receiver receiver) {
        this.queue = queue;
        this.memory = memory;
        this.receiver = receiver;
    }

    CompletableFuture<List<Delivery>> receive(int max, Duration wait, Duration visibility) {
        var result = queue.receiver().receive(max, wait, visibility, this);
        BackgroundTasks.whenDone(result, (deliveries, failure) -> close());
        return result;
    }

    @Override
    public synchronized boolean isReady(int taken) {
        if (taken == 0 && !used.isEmpty()) {
            // The request waits again, because its messages have expired or could not be read.
            used.forEach(ConversionMemory.Reservation::close);
            used.clear();
        }
        return !isRewinding && (next == null || next.isHeld());
    }

    /** An HTTP receive has no connection to which Artemis could assign a group. */
    @Override
    public boolean needsOrderedGroups() {
        return true;
    }

    @Override
    public boolean limitsAttempts() {
        return receiver.limitsAttempts();
    }

    @Override
    public boolean canRead(MessageReference ref, ConversionSizeLimit sizes) {
        return OF_CMQ.canRead(ref, sizes) && reserve(ConversionCost.ofResponse(ref.getMessage()));
    }

    private synchronized boolean reserve(long bytes) {
        if (bytes == 0 || isClosed) {
            return true;
        }
        if (next == null || next.bytes() < bytes) {
            withdraw(next);
            next = memory.reserve(bytes);
        }
        var requested = next;
        if (requested.isHeld()) {
            used.add(requested);
            next = null;
            return true;
        }
        isRewinding = true;
        queue.getExecutor().execute(() -> awaitMemory(requested));
        return false;
    }

    /** Returns to the message that the queue has skipped. The memory is freed if the next round of deliveries does not use it. */
    private void awaitMemory(ConversionMemory.Reservation requested) {
        queue.resetAllIterators();
        synchronized (this) {
            isRewinding = false;
        }
        queue.deliverAsync();
        requested.whenGranted(queue.getExecutor(), () -> {
            queue.deliverAsync();
            queue.getExecutor().execute(() -> withdraw(requested));
        });
    }

    private synchronized void withdraw(ConversionMemory.@Nullable Reservation unused) {
        if (unused != null && unused.equals(next)) {
            unused.close();
            next = null;
        }
    }

    @Override
    public Delivery read(MessageReference ref, Lease lease) {
        queue.table().assign(lease.messageId(), receiver);
        return OF_CMQ.read(ref, lease);
    }

    private synchronized void close() {
        isClosed = true;
        used.forEach(ConversionMemory.Reservation::close);
        if (next != null) {
            withdraw(next);
            // The requests behind this one have waited too.
            queue.getExecutor().execute(queue::deliverAsync);
        }
    }
}
