/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.storage.message.ConversionSizeLimit;
import io.quorummq.core.queue.BrokerClosedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.jspecify.annotations.Nullable;

/**
 * A receive request that has not been completed yet, together with the messages taken from the queue for it. Its state
 * is guarded by the queue's monitor.
 *
 * @param <D> the type in which the caller receives each message
 */
final class PendingReceive<D> {
    private final int max;
    private final Duration visibility;
    private final ReceivedMessageReader<D> reading;
    private final Supplier<String> client;
    private final CompletableFuture<List<D>> answer = new CompletableFuture<>();
    private final List<MessageReference> taken = new ArrayList<>();
    private long takenBytes;
    private boolean overdue;
    private volatile @Nullable ScheduledFuture<?> timeout;

    /**
     * Creates a pending request.
     *
     * @param visibility how long the messages are leased
     */
    PendingReceive(int max, Duration visibility, ReceivedMessageReader<D> reading, Supplier<String> client) {
        this.client = client;
        this.max = max;
        this.visibility = visibility;
        this.reading = reading;
    }

    /** Returns the name of the receiving client. */
    Supplier<String> client() {
        return client;
    }

    Duration visibility() {
        return visibility;
    }

    ReceivedMessageReader<D> reading() {
        return reading;
    }

    CompletableFuture<List<D>> result() {
        return answer;
    }

    boolean isCompleted() {
        return answer.isDone();
    }

    List<MessageReference> taken() {
        return taken;
    }

    /**
     * Adds a message to this request.
     *
     * @param bytes the memory needed to read the message body
     */
    void take(MessageReference ref, long bytes) {
        takenBytes = taken.isEmpty() ? bytes : takenBytes + bytes;
        taken.add(ref);
    }

    /** Returns whether the response has no room for more messages. */
    boolean isFull(ConversionSizeLimit sizes) {
        return taken.size() == max || sizes.fillsResponse(takenBytes);
    }

    /** Marks the wait time as elapsed, so that the request does not wait again if no message can be returned. */
    void markOverdue() {
        overdue = true;
    }

    boolean isOverdue() {
        return overdue;
    }

    /** Completes the request with no messages, or fails it if an engine shutdown cut the wait short. */
    void completeEmpty(boolean cutShort) {
        if (cutShort) {
            answer.completeExceptionally(new BrokerClosedException());
        } else {
            answer.complete(List.of());
        }
    }

    /** Schedules the action to run when the wait time has elapsed. */
    void scheduleTimeout(Duration wait, ScheduledExecutorService timer, Runnable end) {
        timeout = timer.schedule(end, wait.toMillis(), TimeUnit.MILLISECONDS);
    }

    boolean hasTimer() {
        return timeout != null;
    }

    void stopTimer() {
        var armed = timeout;
        if (armed != null) {
            armed.cancel(false);
        }
    }
}
