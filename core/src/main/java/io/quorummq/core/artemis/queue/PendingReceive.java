/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.message.BodySize;
import io.quorummq.core.queue.BrokerClosedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.jspecify.annotations.Nullable;

/**
 * One receive that has no answer yet, and what was taken off the queue for it. The queue's monitor guards its state.
 *
 * @param <D> what its caller gets of a message
 */
final class PendingReceive<D> {
    private final int max;
    private final Duration visibility;
    private final Reading<D> reading;
    private final String client;
    private final CompletableFuture<List<D>> answer = new CompletableFuture<>();
    private final List<MessageReference> taken = new ArrayList<>();
    private long takenBytes;
    private boolean overdue;
    private volatile @Nullable ScheduledFuture<?> timeout;

    /** @param visibility how long the messages are leased */
    PendingReceive(int max, Duration visibility, Reading<D> reading, String client) {
        this.client = client;
        this.max = max;
        this.visibility = visibility;
        this.reading = reading;
    }

    /** As a trace names who receives. */
    String client() {
        return client;
    }

    Duration visibility() {
        return visibility;
    }

    Reading<D> reading() {
        return reading;
    }

    CompletableFuture<List<D>> answer() {
        return answer;
    }

    boolean isAnswered() {
        return answer.isDone();
    }

    List<MessageReference> taken() {
        return taken;
    }

    /** @param bytes what reading its body brings into memory */
    void take(MessageReference ref, long bytes) {
        takenBytes = taken.isEmpty() ? bytes : takenBytes + bytes;
        taken.add(ref);
    }

    /** Whether the answer takes no more messages. */
    boolean isFull(BodySize sizes) {
        return taken.size() == max || sizes.fillAnswer(takenBytes);
    }

    /** The caller has waited long enough: if there is nothing to answer him with, he waits no longer. */
    void overdue() {
        overdue = true;
    }

    boolean isOverdue() {
        return overdue;
    }

    /** Nothing was leased: the answer is "no message", unless the engine cut the time short. */
    void endEmpty(boolean cutShort) {
        if (cutShort) {
            answer.completeExceptionally(new BrokerClosedException());
        } else {
            answer.complete(List.of());
        }
    }

    /** Has this done when the caller has waited long enough. */
    void after(Duration wait, ScheduledExecutorService timer, Runnable end) {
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
