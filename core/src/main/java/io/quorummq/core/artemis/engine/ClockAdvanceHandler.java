/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.queue.DueMessages;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.thread.FutureExecutor;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Immediately processes everything that became due, such as delayed messages and expired leases, when the broker's
 * clock was moved forward. The regular timers would notice up to a second later.
 */
record ClockAdvanceHandler(EngineContext context) {
    private static final long STEP_SECONDS_MAX = 60;
    private static final long START_SECONDS_MAX = 5;

    /**
     * Releases due messages and removes expired ones. Delayed messages in memory are released first, because they were
     * due before those in buckets.
     */
    void catchUp() {
        var now = context.now();
        var queues = context.queues().loaded();
        queues.forEach(queue -> repeatOn(queue, () -> queue.due().releaseUntil(now)));
        queues.forEach(queue -> repeat(() -> queue.due().whenReleased().thenApply(_ -> false)));
        repeat(() -> context.part(DelayEngine.class).moveUntil(now));
        for (var queue : queues) {
            if (queue.rules().limitsAge()) {
                repeatOn(queue, queue.evictor()::removeFromHead);
            }
        }
    }

    /** Releases the messages in memory that became due while no engine ran, so that those of the buckets cannot overtake them. */
    void releaseOverdue() {
        var now = context.now();
        var releases = context.queues().loaded().stream()
                .filter(queue -> queue.table().nextDelayed().orElse(Long.MAX_VALUE) <= now
                        || queue.transit().hasMovedSince(queue.transit().mark()))
                .map(queue -> new FutureExecutor(queue.getExecutor())
                        .call(() -> releaseAll(queue, now))
                        .thenCompose(DueMessages::whenReleased))
                .toArray(CompletableFuture<?>[]::new);
        var released = CompletableFuture.allOf(releases);
        context.part(DelayEngine.class).startAfter(released);
        released.copy()
                .completeOnTimeout(null, START_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
    }

    private static DueMessages releaseAll(GateQueue queue, long now) {
        var hasMore = true;
        while (hasMore) {
            hasMore = queue.due().releaseUntil(now);
        }
        return queue.due();
    }

    private static void repeatOn(GateQueue queue, Callable<Boolean> step) {
        repeat(() -> new FutureExecutor(queue.getExecutor()).call(step));
    }

    private static void repeat(Supplier<CompletableFuture<Boolean>> step) {
        var hasMore = true;
        while (hasMore) {
            hasMore = step.get().orTimeout(STEP_SECONDS_MAX, TimeUnit.SECONDS).join();
        }
    }
}
