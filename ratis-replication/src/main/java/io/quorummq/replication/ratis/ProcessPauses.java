/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JvmPauseMonitor;

/**
 * Notices when this process stood still, by a signal, a suspended machine or a long collection. Ratis 3.3.0 has such a watch too, which
 * makes a leader step down after each pause and ends the server after a long one. That one is stopped: a leader whose place was taken
 * learns it from the first answer, and one that is alone in its group cannot have lost it.
 */
public final class ProcessPauses {
    private final RaftServer server;
    private final JvmPauseMonitor monitor;

    public ProcessPauses(RaftServer server, ElectionTimeouts timeouts) {
        this.server = server;
        monitor = JvmPauseMonitor.newBuilder()
                .setName(server.getId())
                .setHandler(stoodStill -> timeouts.alive(Duration.ofMillis(stoodStill.toLong(TimeUnit.MILLISECONDS))))
                .build();
    }

    /** Once the server has started. */
    public void start() {
        try {
            var field = server.getClass().getDeclaredField("pauseMonitor");
            field.setAccessible(true);
            ((JvmPauseMonitor) field.get(server)).stop();
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw new IllegalStateException(
                    "cannot replace the pause monitor: this version of Ratis detects pauses"
                            + " differently (no pauseMonitor in " + server.getClass()
                            + "), so a pause would make the leader step down",
                    e);
        }
        monitor.start();
    }

    public void stop() {
        monitor.stop();
    }
}
