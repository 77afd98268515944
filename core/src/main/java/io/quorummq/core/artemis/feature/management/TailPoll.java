/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.management.BrowsedMessage;
import io.quorummq.core.management.TailPage;
import io.quorummq.core.management.TailRequest;
import io.quorummq.core.queue.BrokerClosedException;
import io.quorummq.core.thread.BackgroundTasks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.core.filter.Filter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One request of a viewer, which reads a {@link TailBuffer} until it has something to report or its wait ends. */
final class TailPoll {
    private static final Logger LOG = LoggerFactory.getLogger(TailPoll.class);

    /** How many messages a request examines before the others get their turn. */
    private static final int TURN_MESSAGES = 1000;

    private static final long PAGE_BYTES_MAX = 2 << 20;

    private final TailBuffer buffer;
    private final TailRequest request;
    private final @Nullable Filter selector;
    private final Executor thread;
    private final CompletableFuture<TailPage> result = new CompletableFuture<>();
    private final List<BrowsedMessage> found = new ArrayList<>();
    private final Runnable wakeUp;
    private long position;
    private long missed;
    private long bytes;

    /**
     * Creates the request.
     *
     * @param thread the serial executor of all tails, so that no two threads decode a message
     */
    TailPoll(TailBuffer buffer, long position, TailRequest request, @Nullable Filter selector, Executor thread) {
        this.buffer = buffer;
        this.position = position;
        this.request = request;
        this.selector = selector;
        this.thread = thread;
        this.wakeUp = () -> thread.execute(() -> takeTurn(false));
    }

    CompletableFuture<TailPage> start(ScheduledExecutorService timer) {
        var timeout = timer.schedule(
                () -> thread.execute(() -> takeTurn(true)), request.maxWait().toMillis(), TimeUnit.MILLISECONDS);
        BackgroundTasks.whenDone(result, (page, failure) -> {
            timeout.cancel(false);
            buffer.stopWaiting(wakeUp);
        });
        wakeUp.run();
        return result;
    }

    void abort() {
        result.completeExceptionally(new BrokerClosedException());
    }

    private void takeTurn(boolean isLast) {
        if (result.isDone()) {
            return;
        }
        read(buffer.read(position, TURN_MESSAGES));
        if (isLast || missed > 0 || !found.isEmpty()) {
            result.complete(new TailPage(found, missed, false, buffer.cursorAt(position)));
            return;
        }
        buffer.whenReached(position, wakeUp);
        if (result.isDone()) {
            buffer.stopWaiting(wakeUp); // The viewer has just left.
        }
    }

    private void read(TailBuffer.Slice slice) {
        for (var entry : slice.messages()) {
            missed += entry.getKey() - position;
            position = entry.getKey() + 1;
            examine(entry.getValue());
            if (found.size() == request.limit() || bytes >= PAGE_BYTES_MAX) {
                return;
            }
        }
        missed += slice.end() - position;
        position = slice.end();
    }

    private void examine(TailedMessage message) {
        try {
            if (selector == null || message.matches(selector)) {
                found.add(message.withBody(request.bodyLength()));
                bytes += message.bytes() + request.bodyLength();
            }
        } catch (RuntimeException e) {
            LOG.debug("Failed to read a message for a tail; it counts as missed", e);
            missed++;
        }
    }
}
