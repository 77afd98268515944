/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JvmPauseMonitor;

/**
 * Detects pauses of this process, caused by a signal, a suspended machine or a long garbage collection. Ratis 3.3.1 has
 * its own monitor, which makes a leader step down after every pause and shuts the server down after a long one. That
 * monitor is stopped, because a leader that was replaced learns so from the first response, and the only member of a
 * group cannot have been replaced.
 */
public final class ProcessPauseMonitor {
    private final RaftServer server;
    private final JvmPauseMonitor monitor;

    public ProcessPauseMonitor(RaftServer server, ElectionTimeouts timeouts) {
        this.server = server;
        monitor = JvmPauseMonitor.newBuilder()
                .setName(server.getId())
                .setHandler(
                        stoodStill -> timeouts.reportAlive(Duration.ofMillis(stoodStill.toLong(TimeUnit.MILLISECONDS))))
                .build();
    }

    /** Replaces Ratis' pause monitor with this one. Must be called after the server has started. */
    public void start() {
        ((JvmPauseMonitor) RatisFields.PAUSE_MONITOR.get(server)).stop();
        monitor.start();
    }

    public void stop() {
        monitor.stop();
    }
}
