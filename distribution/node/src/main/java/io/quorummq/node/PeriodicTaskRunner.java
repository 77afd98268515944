/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.DaemonThreadFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the node's periodic tasks on a single timer thread. */
final class PeriodicTaskRunner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTaskRunner.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private final Supplier<List<PeriodicTask>> duties;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DaemonThreadFactory("housekeeping"));

    /** A periodic task. Its name is used in log messages. */
    record PeriodicTask(String name, Runnable look) {}

    PeriodicTaskRunner(Supplier<List<PeriodicTask>> duties) {
        this.duties = duties;
    }

    void start() {
        BackgroundTasks.every(timer, PERIOD, this::runTasks);
    }

    private void runTasks() {
        for (var duty : duties.get()) {
            try {
                duty.look().run();
            } catch (RuntimeException | Error e) {
                LOG.error("Periodic task '{}' failed and will be retried", duty.name(), e);
            }
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
