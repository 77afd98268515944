/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class BackgroundTasksTest {
    @Test
    void periodicTaskContinuesAfterFailure() throws Exception {
        var timer = Threads.timer("test");
        var times = new CountDownLatch(3);

        BackgroundTasks.every(timer, Duration.ofMillis(1), () -> {
            times.countDown();
            throw new IllegalStateException("each time");
        });

        assertThat(times.await(1, TimeUnit.MINUTES)).isTrue();
        timer.shutdownNow();
    }

    @Test
    void finalStepReceivesFailure() {
        var future = new CompletableFuture<String>();
        var heard = new AtomicReference<Throwable>();
        var refusal = new IllegalStateException("refused");

        BackgroundTasks.whenDone(future.thenApply(String::length), (length, failure) -> heard.set(failure));
        future.completeExceptionally(refusal);

        assertThat(heard.get()).isInstanceOf(CompletionException.class).cause().isSameAs(refusal);
        assertThat(FutureFailure.cause(new ExecutionException(heard.get()))).isSameAs(refusal);
    }
}
