/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.process;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reports the progress of a long operation every few seconds, so that users do not think that it has hung. */
public final class ProgressReporter implements AutoCloseable {
    /** The default interval between progress lines. On a busy machine, the actual interval can be twice as long. */
    public static final Duration PERIOD = Duration.ofSeconds(5);

    private final Supplier<String> state;
    private final Consumer<String> out;
    private final ScheduledExecutorService timer = Threads.timer("progress");
    private boolean isClosed;

    private ProgressReporter(Supplier<String> state, Consumer<String> out) {
        this.state = state;
        this.out = out;
    }

    /** Reports the current state at the given interval until the returned object is closed. */
    public static ProgressReporter every(Duration period, Supplier<String> state, Consumer<String> out) {
        var progress = new ProgressReporter(state, out);
        BackgroundTasks.every(progress.timer, period, progress::report);
        return progress;
    }

    private void report() {
        var now = state.get();
        synchronized (this) {
            if (!isClosed) {
                out.accept(now);
            }
        }
    }

    /** Stops reporting. No line is printed after this method returns. */
    @Override
    public synchronized void close() {
        isClosed = true;
        timer.shutdownNow();
    }
}
