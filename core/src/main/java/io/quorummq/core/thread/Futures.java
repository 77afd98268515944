/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Ways to wait without blocking a thread. */
public final class Futures {
    private Futures() {}

    /** Returns the results in the order of the futures, once all have completed. Fails if any of them has failed. */
    public static <T> CompletableFuture<List<T>> allOf(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** Checks a condition now and then once per period, and returns whether it held before the timeout. */
    public static CompletableFuture<Boolean> poll(
            BooleanSupplier condition, Duration period, Duration timeout, Executor threads) {
        var later = CompletableFuture.delayedExecutor(period.toNanos(), TimeUnit.NANOSECONDS, threads);
        return poll(condition, timeout.dividedBy(period), later);
    }

    private static CompletableFuture<Boolean> poll(BooleanSupplier condition, long checksLeft, Executor later) {
        var holds = condition.getAsBoolean();
        return holds || checksLeft == 0
                ? CompletableFuture.completedFuture(holds)
                : CompletableFuture.completedFuture(checksLeft - 1)
                        .thenComposeAsync(left -> poll(condition, left, later), later);
    }
}
