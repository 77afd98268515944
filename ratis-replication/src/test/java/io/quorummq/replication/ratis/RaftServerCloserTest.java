/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests closing a plain Ratis server, without our state machine. */
@Isolated("looks for threads that others have too")
final class RaftServerCloserTest {
    @TempDir
    Path directory;

    private final CountDownLatch closing = new CountDownLatch(1);

    @Test
    void stopsCacheEvictionThreadBeforeLockingLog() throws Exception {
        closing.countDown();
        try (var server = server()) {
            server.start();
            var division = server.getDivision(server.getGroupIds().iterator().next());

            var eviction = RaftServerCloser.eviction(division).orElseThrow();

            assertThat(threads(division.getMemberId() + "-cacheEviction")).isNotEmpty();
            eviction.close();
            assertThat(threads(division.getMemberId() + "-cacheEviction")).isEmpty();
            RaftServerCloser.close(server, division, Duration.ofSeconds(30));
        }
    }

    @Test
    void closeTimeoutReportsStackTraceOfClosingThread() throws Exception {
        try (var server = server()) {
            server.start();
            var division = server.getDivision(server.getGroupIds().iterator().next());

            assertThatThrownBy(() -> RaftServerCloser.close(server, division, Duration.ofMillis(300)))
                    .isInstanceOf(CloseTimeoutException.class)
                    .hasMessageContaining("did not close within PT0.3S")
                    .hasRootCauseMessage("stack trace of the closing thread");
            closing.countDown();
        }
    }

    private static List<String> threads(String part) {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.contains(part))
                .toList();
    }

    private RaftServer server() throws IOException {
        return PlainRaftServer.create(directory, "n1", new BaseStateMachine() {
            @Override
            public long takeSnapshot() {
                return RaftLog.INVALID_LOG_INDEX;
            }

            @Override
            public void close() {
                try {
                    closing.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        });
    }
}
