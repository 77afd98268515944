/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The scheduler that uses real time and threads. */
public record SystemScheduler(Executor sharedPool) implements Scheduler {
    @Override
    public void execute(Runnable task) {
        sharedPool.execute(task);
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Executor delayed(Duration delay, Executor target) {
        var delayed = CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, target);
        return task -> delayed.execute(() -> BackgroundTasks.guarded(task));
    }

    @Override
    public <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, Duration limit) {
        return future.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public <T> T await(CompletableFuture<T> future, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void sleep(Duration time) throws InterruptedException {
        Poller.SYSTEM.sleep(time);
    }

    @Override
    public ExecutorService newPool(String name, int threadsMax, int waitingMax) {
        return Threads.exitingWhenIdle(Threads.fixed(name, threadsMax, waitingMax), Duration.ofSeconds(5));
    }
}
