/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.core.thread.DaemonThreads;
import io.quorummq.core.thread.Unattended;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the node's periodic tasks on a single timer thread. */
final class Housekeeping implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private final List<Duty> duties;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DaemonThreads("housekeeping"));

    /** A periodic task. Its name is used in log messages. */
    record Duty(String name, Runnable look) {}

    Housekeeping(List<Duty> duties) {
        this.duties = List.copyOf(duties);
    }

    void start() {
        Unattended.every(timer, PERIOD, this::look);
    }

    private void look() {
        for (var duty : duties) {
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
