/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what {@link ElectionTimeouts} and {@link ProcessPauseMonitor} assume about a real Ratis server. */
final class RatisTimeoutsTest {
    private static final String NAME = "timeouts-test";
    private static final Duration WAIT_MAX = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    /** The methods of Ratis that were given a timeout that allows for pauses. Only that timeout reads the clock. */
    private final Set<String> allowedForPauses = ConcurrentHashMap.newKeySet();

    @Test
    void onlyMajorityCheckOfLeaderAllowsForProcessPauses() throws IOException {
        try (var server = server()) {
            var division = server.getDivision(PlainRaftServer.GROUP);
            var timeouts = ElectionTimeouts.install("0", division, this::recordCaller);
            server.start();

            assertThat(division.properties()).isSameAs(timeouts);
            await("Ratis checks the majority under the division's lock")
                    .dontCatchUncaughtExceptions()
                    .atMost(WAIT_MAX)
                    .until(() -> allowedForPauses.contains("checkLeadership"));
            assertThat(allowedForPauses)
                    .as("Ratis must not hold the division's lock when it asks how long to sleep")
                    .doesNotContain("poll", "getRandomElectionTimeout");
        }
    }

    @Test
    void pauseMonitorOfRatisIsStopped() throws IOException {
        try (var server = server()) {
            var timeouts = ElectionTimeouts.install("0", server.getDivision(PlainRaftServer.GROUP), System::nanoTime);
            var before = pauseMonitors();
            server.start();
            var ofRatis = pauseMonitors().stream()
                    .filter(thread -> !before.contains(thread))
                    .toList();
            var monitor = new ProcessPauseMonitor(server, timeouts);

            monitor.start();
            try {
                assertThat(ofRatis).hasSize(1);
                await().dontCatchUncaughtExceptions()
                        .atMost(WAIT_MAX)
                        .until(() -> !ofRatis.get(0).isAlive());
            } finally {
                monitor.stop();
            }
        }
    }

    private RaftServer server() throws IOException {
        return PlainRaftServer.create(directory, NAME, new BaseStateMachine());
    }

    private long recordCaller() {
        Arrays.stream(Thread.currentThread().getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("org.apache.ratis."))
                .forEach(frame -> allowedForPauses.add(frame.getMethodName()));
        return System.nanoTime();
    }

    private static List<Thread> pauseMonitors() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("JvmPauseMonitor"))
                .toList();
    }
}
