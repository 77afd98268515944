/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs background work whose result no caller waits for, and logs the exceptions that a future would otherwise swallow.
 */
public final class BackgroundTasks {
    private BackgroundTasks() {}

    /**
     * Returns the logger, which is looked up only when needed. A timer may run before logging is configured, and
     * creating a logger then would disable logging permanently.
     */
    private static Logger log() {
        return LoggerFactory.getLogger(BackgroundTasks.class);
    }

    /**
     * Adds the final step of a chain, which receives the result or the failure as with
     * {@link CompletionStage#whenComplete}.
     */
    public static <T> void whenDone(CompletionStage<T> stage, BiConsumer<? super T, ? super Throwable> step) {
        stage.whenComplete((result, failure) -> guarded(() -> step.accept(result, failure)));
    }

    /** Logs the failure of a stage that needs no further handling. */
    public static void logFailure(CompletionStage<?> stage, String what) {
        whenDone(stage, (done, failure) -> {
            if (failure != null) {
                log().warn(
                                "Task {} failed: {}",
                                what,
                                FutureFailure.cause(failure).toString());
            }
        });
    }

    /**
     * Runs the task repeatedly with a fixed delay, starting after one delay, until the timer is shut down. A failed run
     * does not stop the schedule.
     */
    public static void every(ScheduledExecutorService timer, Duration pause, Runnable work) {
        var _ = timer.scheduleWithFixedDelay(
                () -> guarded(work), pause.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Runs the task once after the given delay. */
    public static void after(ScheduledExecutorService timer, Duration pause, Runnable work) {
        var _ = timer.schedule(() -> guarded(work), pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Runs the task now, and logs whatever it throws as an error. */
    static void guarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            log().error("A background task failed", e);
        }
    }
}
