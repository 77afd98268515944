/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * An executor that runs tasks on the calling thread as long as they are fast. After a slow task, the following tasks
 * run on another executor for a while. gRPC keeps the tasks of one call in order wherever they run.
 */
final class AdaptiveDirectExecutor implements Executor {
    /**
     * The threshold for a slow task. It is longer than any enqueue takes, and shorter than the stall of a failing disk.
     */
    private static final long QUICK_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long ELSEWHERE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Executor elsewhere;
    private final LongSupplier nanoTime;
    private volatile long slowAt;

    AdaptiveDirectExecutor(Executor elsewhere, LongSupplier nanoTime) {
        this.elsewhere = elsewhere;
        this.nanoTime = nanoTime;
        slowAt = nanoTime.getAsLong() - ELSEWHERE_NANOS;
    }

    @Override
    public void execute(Runnable task) {
        if (nanoTime.getAsLong() - slowAt < ELSEWHERE_NANOS) {
            elsewhere.execute(() -> run(task));
        } else {
            run(task);
        }
    }

    private void run(Runnable task) {
        var begun = nanoTime.getAsLong();
        task.run();
        var ended = nanoTime.getAsLong();
        if (ended - begun > QUICK_NANOS_MAX) {
            slowAt = ended;
        }
    }
}
