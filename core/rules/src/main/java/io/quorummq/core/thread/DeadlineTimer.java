/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.thread;

import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task at the earliest time for which it was set, and never before that time on the given clock. That clock is
 * independent of the timer's and may be advanced, in which case the task runs at most one second later.
 */
public final class DeadlineTimer {
    private static final long CLOCK_CHECK_MILLIS = 1000;

    private final ScheduledExecutorService timer;
    private final InstantSource clock;
    private final Runnable task;
    private @Nullable ScheduledFuture<?> armed;
    private long armedFor = Long.MAX_VALUE;

    public DeadlineTimer(ScheduledExecutorService timer, InstantSource clock, Runnable task) {
        this.timer = timer;
        this.clock = clock;
        this.task = task;
    }

    /** Ensures that the task runs no later than the given time, in milliseconds. */
    public synchronized void set(OptionalLong time) {
        if (time.isEmpty() || time.getAsLong() >= armedFor) {
            return;
        }
        if (armed != null) {
            armed.cancel(false);
        }
        try {
            var wait = Math.clamp(time.getAsLong() - clock.millis(), 0, CLOCK_CHECK_MILLIS);
            armed = timer.schedule(this::fire, wait, TimeUnit.MILLISECONDS);
            armedFor = time.getAsLong();
        } catch (RejectedExecutionException stopping) {
            armedFor = Long.MAX_VALUE; // The engine is stopping. The next engine reads the times from the journal.
        }
    }

    private void fire() {
        synchronized (this) {
            var due = armedFor;
            armed = null;
            armedFor = Long.MAX_VALUE;
            if (due > clock.millis()) {
                set(OptionalLong.of(due));
                return;
            }
        }
        task.run();
    }
}
