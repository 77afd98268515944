/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

final class LoadWorkerGroupTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Test
    void workersStopAfterCurrentOperation() throws Exception {
        var workers = new LoadWorkerGroup(System::nanoTime, PATIENCE);
        var done = new CountDownLatch(1);
        workers.start("one", () -> {
            workers.pause(PATIENCE.toNanos());
            done.countDown();
        });

        workers.stop();

        assertThat(done.getCount()).isZero();
    }

    @Test
    void hangingWorkerIsReportedWithStackTrace() throws Exception {
        var workers = new LoadWorkerGroup(System::nanoTime, Duration.ofMillis(1));
        var never = new CountDownLatch(1);
        var begun = new CountDownLatch(1);
        workers.start("one", () -> {
            begun.countDown();
            never.await();
        });
        begun.await();

        assertThatThrownBy(workers::stop)
                .isInstanceOf(LoadFailure.class)
                .hasMessageContaining("torture-one is still running")
                .hasMessageContaining("Thread");
        workers.interrupt();
    }

    @Test
    void workerThatDiedIsReported() {
        var workers = new LoadWorkerGroup(System::nanoTime, PATIENCE);
        workers.start("one", () -> {
            throw new IllegalStateException("a bug");
        });

        assertThatThrownBy(workers::stop)
                .isInstanceOf(LoadFailure.class)
                .hasMessageContaining("client one died")
                .hasMessageContaining("a bug");
    }
}
