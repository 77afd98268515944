/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.replication.FreePort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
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

            assertThat(threads("cacheEviction")).isNotEmpty();
            eviction.close();
            assertThat(threads("cacheEviction")).isEmpty();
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
        var port = FreePort.next();
        var self = RaftPeerId.valueOf("n1");
        var group = RaftGroup.valueOf(
                RaftGroupId.valueOf(new UUID(1, 1)),
                RaftPeer.newBuilder()
                        .setId(self)
                        .setAddress("127.0.0.1:" + port)
                        .build());
        var properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(properties, port);
        return RaftServer.newBuilder()
                .setServerId(self)
                .setGroup(group)
                .setStateMachineRegistry(id -> new BaseStateMachine() {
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
                })
                .setProperties(properties)
                .setParameters(new Parameters())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
    }
}
