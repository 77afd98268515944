/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Wraps the future of a request that is forwarded to the leader, on either of the two nodes. Failures are translated
 * for the caller, and cancellation is propagated to the delegate.
 */
final class ForwardedCall {
    private ForwardedCall() {}

    /**
     * Returns a future that completes with the outcome of {@code work} and cancels {@code work} if it is canceled
     * itself.
     */
    static CompletableFuture<byte[]> of(CompletableFuture<byte[]> work, UnaryOperator<Throwable> meaning) {
        var answer = new CompletableFuture<byte[]>();
        BackgroundTasks.whenDone(work, (reply, failure) -> {
            if (failure == null) {
                answer.complete(reply);
            } else {
                answer.completeExceptionally(meaning.apply(FutureFailure.cause(failure)));
            }
        });
        BackgroundTasks.whenDone(answer, (reply, failure) -> {
            if (failure instanceof CancellationException) {
                work.cancel(false);
            }
        });
        return answer;
    }
}
