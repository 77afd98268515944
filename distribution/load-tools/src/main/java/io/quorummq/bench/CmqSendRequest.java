/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.core.CmqError;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A single request that sends one message, or a batch of messages, for one CMQ producer of the benchmark. */
record CmqSendRequest(int producer, long firstNumber, int messages, long due) {
    private static final long THROTTLED_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** Sends the request. Confirmed messages are recorded in the {@code RoundContext} before the future completes. */
    CompletableFuture<?> sendTo(CmqBenchDestination outlet, RoundContext load) {
        var timing = load.timing(producer, firstNumber, messages, due);
        var bodies = new ArrayList<String>(messages);
        for (int i = 0; i < messages; i++) {
            bodies.add(load.body(producer, firstNumber + i, timing));
        }
        var done = new CompletableFuture<Void>();
        attempt(() -> outlet.send(producer, bodies, timing.delay()), load, done);
        return done.thenRun(() -> confirmed(load));
    }

    private void attempt(Supplier<CompletableFuture<?>> send, RoundContext load, CompletableFuture<Void> done) {
        BackgroundTasks.whenDone(send.get(), (answer, failure) -> {
            if (failure == null) {
                done.complete(null);
            } else if (load.settings().repeatsThrottled()
                    && isThrottled(failure)
                    && load.clock().now() - due < THROTTLED_NANOS_MAX) {
                attempt(send, load, done);
            } else {
                done.completeExceptionally(failure);
            }
        });
    }

    private static boolean isThrottled(Throwable failure) {
        return FutureFailure.cause(failure) instanceof CmqErrorResponseException rejection
                && CmqError.isThrottling(rejection.code());
    }

    private void confirmed(RoundContext load) {
        for (int i = 0; i < messages; i++) {
            load.confirmed(producer, firstNumber + i, due);
        }
    }
}
