/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The threads, timers and monotonic clock of code that does not block while it waits. Code that uses no others can run
 * in a simulation. As an executor, it runs tasks on a shared pool, so they must not block for long.
 */
public interface Scheduler extends Executor {
    long nanoTime();

    /**
     * Returns an executor that passes each task on after a delay. A task that the target rejects is dropped, and whatever
     * a task throws is logged as an error.
     */
    Executor delayed(Duration delay, Executor target);

    /** Works like {@link CompletableFuture#orTimeout}. */
    <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, Duration limit);

    /** Blocks until the future completes, which only a task of a {@linkplain #newPool separate pool} may do. */
    <T> T await(CompletableFuture<T> future, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException;

    /** Pauses a task that may block. */
    void sleep(Duration time) throws InterruptedException;

    /** Creates a pool for tasks that block. It has threads only while it is used, and rejects tasks beyond the limit. */
    ExecutorService newPool(String name, int threadsMax, int waitingMax);

    /** Returns a future that completes on the shared pool after a delay. */
    default CompletableFuture<Void> after(Duration delay) {
        return CompletableFuture.runAsync(() -> {}, delayed(delay, this));
    }

    /** Checks a condition now and then once per period, and returns whether it held before the time was over. */
    default CompletableFuture<Boolean> poll(BooleanSupplier condition, Duration period, Duration limit) {
        var result = new CompletableFuture<Boolean>();
        poll(condition, period, limit.dividedBy(period), result);
        return result;
    }

    private void poll(BooleanSupplier condition, Duration period, long checksLeft, CompletableFuture<Boolean> result) {
        try {
            var holds = condition.getAsBoolean();
            if (holds || checksLeft == 0) {
                result.complete(holds);
            } else {
                delayed(period, this).execute(() -> poll(condition, period, checksLeft - 1, result));
            }
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    /** Repeats an attempt until it succeeds, or until the predicate rejects the cause of a failure. */
    default <T> CompletableFuture<T> retry(
            Supplier<CompletableFuture<T>> attempt, Duration pause, Predicate<Throwable> shouldRetry) {
        return attempt.get()
                .exceptionallyCompose(failure -> shouldRetry.test(FutureFailure.cause(failure))
                        ? after(pause).thenCompose(paused -> retry(attempt, pause, shouldRetry))
                        : CompletableFuture.failedFuture(failure));
    }
}
