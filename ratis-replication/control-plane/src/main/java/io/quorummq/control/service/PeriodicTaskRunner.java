/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.service;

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
public final class PeriodicTaskRunner implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTaskRunner.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private final Supplier<List<PeriodicTask>> duties;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DaemonThreadFactory("housekeeping"));

    public PeriodicTaskRunner(Supplier<List<PeriodicTask>> duties) {
        this.duties = duties;
    }

    @Override
    public void start() {
        BackgroundTasks.every(timer, PERIOD, this::runTasks);
    }

    private void runTasks() {
        for (var duty : duties.get()) {
            try {
                duty.action().run();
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
