/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Work whose end nobody waits for: what it throws is logged, where a future would keep it to itself. */
public final class Unattended {
    private Unattended() {}

    /** Made when there is something to log: a timer may run before the log is configured, which would then stay off for good. */
    private static Logger log() {
        return LoggerFactory.getLogger(Unattended.class);
    }

    /** The last step of a chain: gets the result, or why there is none, as {@link CompletionStage#whenComplete} hands it out. */
    public static <T> void whenDone(CompletionStage<T> stage, BiConsumer<? super T, ? super Throwable> step) {
        stage.whenComplete((result, failure) -> guarded(() -> step.accept(result, failure)));
    }

    /** For a stage that needs nothing after it, unless it fails. */
    public static void logFailure(CompletionStage<?> stage, String what) {
        whenDone(stage, (done, failure) -> {
            if (failure != null) {
                log().warn("Failed: {}: {}", what, FutureFailure.cause(failure).toString());
            }
        });
    }

    /** Again and again, the first time after one pause, until the timer is shut down; also after a time that failed. */
    public static void every(ScheduledExecutorService timer, Duration pause, Runnable work) {
        var unused = timer.scheduleWithFixedDelay(
                () -> guarded(work), pause.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Once. */
    public static void after(ScheduledExecutorService timer, Duration pause, Runnable work) {
        var unused = timer.schedule(() -> guarded(work), pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    private static void guarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            log().error("A background task failed", e);
        }
    }
}
