/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class LazyWakeupThreadPoolTest {
    private static final int THREADS_MAX = 20;

    private final LazyWakeupThreadPool pool = new LazyWakeupThreadPool(1, THREADS_MAX, Threads.factory("few"));

    @AfterEach
    void stop() {
        pool.shutdownNow();
    }

    @Test
    void tasksThatWaitForEachOtherAllGetAThread() throws Exception {
        var all = new CyclicBarrier(THREADS_MAX);

        for (var task : pool.invokeAll(Collections.<Callable<Integer>>nCopies(3 * THREADS_MAX, all::await))) {
            task.get();
        }

        assertThat(pool.threads()).isEqualTo(THREADS_MAX);
    }

    @Test
    void longRunningTaskDoesNotBlockOthers() throws Exception {
        pool.execute(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                Thread.onSpinWait();
            }
        });

        assertThat(pool.submit(() -> "done").get()).isEqualTo("done");
    }

    @Test
    void sequentialTasksUseOneThread() throws Exception {
        for (var i = 0; i < 3; i++) {
            pool.submit(() -> {}).get();
            await().until(() -> pool.idleThreads() == 1);
        }

        assertThat(pool.threads()).isEqualTo(1);
    }

    @Test
    void tasksAcceptedBeforeShutdownRunDespiteFailures() throws Exception {
        var done = new AtomicInteger();
        pool.execute(() -> {
            throw new IllegalStateException("meant to fail");
        });
        IntStream.range(0, 50_000).parallel().forEach(i -> pool.execute(done::incrementAndGet));

        pool.shutdown();

        assertThatThrownBy(() -> pool.execute(done::incrementAndGet)).isInstanceOf(RejectedExecutionException.class);
        assertThat(pool.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
        assertThat(done).hasValue(50_000);
    }
}
