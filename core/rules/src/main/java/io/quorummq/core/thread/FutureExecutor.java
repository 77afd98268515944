/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Runs tasks on an executor and returns their results as futures. */
public record FutureExecutor(Executor executor) {
    /** Runs the task and returns a future that completes with its result or its exception. */
    public <T> CompletableFuture<T> call(Callable<T> work) {
        var future = new CompletableFuture<T>();
        executor.execute(() -> {
            try {
                future.complete(work.call());
            } catch (Throwable e) {
                future.completeExceptionally(e);
            }
        });
        return future;
    }
}
