/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** An executor that runs its tasks only when the test tells it to. */
final class ManualExecutorService extends AbstractExecutorService {
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private boolean shutdown;

    /** Runs the oldest task, if there is one, and returns whether it did. */
    boolean runOne() {
        var next = tasks.poll();
        if (next != null) {
            next.run();
        }
        return next != null;
    }

    /** Discards all tasks, as if the process had died. */
    void drop() {
        shutdown = true;
        tasks.clear();
    }

    @Override
    public void execute(Runnable task) {
        if (shutdown) {
            throw new RejectedExecutionException("shut down");
        }
        tasks.add(task);
    }

    @Override
    public void shutdown() {
        shutdown = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
        shutdown = true;
        var never = List.copyOf(tasks);
        tasks.clear();
        return never;
    }

    @Override
    public boolean isShutdown() {
        return shutdown;
    }

    @Override
    public boolean isTerminated() {
        return shutdown && tasks.isEmpty();
    }

    /** Runs the queued tasks, as the simulated thread would while the caller waits. */
    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        while (runOne()) {
            // Each task may enqueue another one.
        }
        return true;
    }
}
