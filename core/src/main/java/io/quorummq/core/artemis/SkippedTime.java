/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis;

import io.quorummq.core.artemis.delay.DelayEngine;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.thread.Calls;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Does at once what fell due when the clock was put forward; the timers would notice it up to a second later. */
record SkippedTime(EngineContext context) {
    private static final long STEP_SECONDS_MAX = 60;

    /** What waits in memory comes first, since it was due before what waits in buckets. */
    void catchUp() {
        var now = context.now();
        var queues = context.queues().all();
        queues.forEach(queue -> repeatOn(queue, () -> queue.due().releaseUntil(now)));
        repeat(() -> context.part(DelayEngine.class).moveUntil(now));
        for (var queue : queues) {
            if (queue.rules().limitsAge()) {
                repeatOn(queue, queue.removals()::removeFromHead);
            }
        }
    }

    private static void repeatOn(GateQueue queue, Callable<Boolean> step) {
        repeat(() -> new Calls(queue.getExecutor()).call(step));
    }

    private static void repeat(Supplier<CompletableFuture<Boolean>> step) {
        var hasMore = true;
        while (hasMore) {
            hasMore = step.get().orTimeout(STEP_SECONDS_MAX, TimeUnit.SECONDS).join();
        }
    }
}
