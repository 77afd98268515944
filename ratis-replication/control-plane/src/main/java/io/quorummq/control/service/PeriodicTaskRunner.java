/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.service;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the node's periodic tasks in rounds. A round runs on one thread and skips the tasks that are still running, so a
 * task that blocks, for example on a file system, holds up the others only until the next round. There is at most one
 * thread for each blocked task, besides that of the current round.
 */
public final class PeriodicTaskRunner implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTaskRunner.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** Counted in rounds, so that a pause of the whole process is not blamed on a task. */
    private static final int SKIPS_BEFORE_WARNING = 10;

    private final Supplier<List<PeriodicTask>> tasks;
    private final LongSupplier nanoTicker;
    private final Map<String, TaskState> states = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer = Threads.timer("housekeeping-timer");
    private final ExecutorService threads = Threads.cached("housekeeping");
    private volatile boolean isClosed;

    public PeriodicTaskRunner(Supplier<List<PeriodicTask>> tasks, LongSupplier nanoTicker) {
        this.tasks = tasks;
        this.nanoTicker = nanoTicker;
    }

    @Override
    public void start() {
        BackgroundTasks.every(
                timer, PERIOD, () -> BackgroundTasks.logFailure(startRound(), "running the periodic tasks"));
    }

    /** Starts a round, and returns a future that completes at its end. */
    synchronized CompletableFuture<Void> startRound() {
        return isClosed
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(() -> tasks.get().forEach(this::run), threads);
    }

    private void run(PeriodicTask task) {
        var state = states.computeIfAbsent(task.name(), TaskState::new);
        if (isClosed || !state.tryBegin()) {
            return;
        }
        try {
            task.action().run();
        } catch (RuntimeException | Error e) {
            LOG.error("Periodic task '{}' failed and will be retried", task.name(), e);
        } finally {
            state.end();
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        timer.shutdownNow();
        threads.shutdownNow();
    }

    private final class TaskState {
        private final String name;
        private long dueNanos = nanoTicker.getAsLong();
        private boolean isRunning;
        private long skips;

        TaskState(String name) {
            this.name = name;
        }

        synchronized boolean tryBegin() {
            if (isRunning) {
                if (++skips == SKIPS_BEFORE_WARNING) {
                    LOG.warn(
                            "Periodic task '{}' has been running for {} s; check this node's disk and name resolution",
                            name,
                            PERIOD.multipliedBy(skips).toSeconds());
                }
                return false;
            }
            isRunning = nanoTicker.getAsLong() - dueNanos >= 0;
            return isRunning;
        }

        /** Tasks that compare two runs need time between them, also when a late round is followed by the next one. */
        synchronized void end() {
            if (skips >= SKIPS_BEFORE_WARNING) {
                LOG.info("Periodic task '{}' has finished", name);
            }
            isRunning = false;
            skips = 0;
            dueNanos = nanoTicker.getAsLong() + PERIOD.toNanos() / 2;
        }
    }
}
