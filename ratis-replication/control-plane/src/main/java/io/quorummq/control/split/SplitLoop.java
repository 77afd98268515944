/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split;

import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.leadership.FencedException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a task at short intervals while it has work, because clients wait for the steps of a split. It has a thread
 * only during that time.
 */
final class SplitLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SplitLoop.class);
    private static final Duration PERIOD = Duration.ofMillis(20);

    private final String name;
    private final Callable<Boolean> task;
    private final Scheduler scheduler;
    private final ExecutorService thread;
    private final AtomicBoolean isRunning = new AtomicBoolean();

    /**
     * Creates the loop without starting it.
     *
     * @param task returns whether it has more work; after a failure, it runs again at the next {@link #wake}
     */
    SplitLoop(String name, Scheduler scheduler, Callable<Boolean> task) {
        this.scheduler = scheduler;
        this.name = name;
        this.task = task;
        thread = scheduler.newPool(name, 1, Integer.MAX_VALUE);
    }

    void wake() {
        if (isRunning.compareAndSet(false, true)) {
            scheduler.delayed(Duration.ZERO, thread).execute(this::run);
        }
    }

    private void run() {
        var hasMore = false;
        try {
            hasMore = !thread.isShutdown() && task.call();
        } catch (Exception e) {
            hasMore = FutureFailure.cause(e) instanceof FencedException; // The next leader continues.
            if (!hasMore && !thread.isShutdown()) {
                LOG.warn("Task {} failed and will be retried", name, e);
            }
        } finally {
            if (hasMore) {
                scheduler.delayed(PERIOD, thread).execute(this::run);
            } else {
                isRunning.set(false);
            }
        }
    }

    /** Prevents further runs. The thread is not interrupted, because it may be reading the replica's files. */
    @Override
    public void close() {
        thread.shutdown();
    }
}
