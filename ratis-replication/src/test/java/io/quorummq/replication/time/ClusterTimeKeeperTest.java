/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.consensus.TestCluster;
import io.quorummq.replication.consensus.TestCluster.Node;
import io.quorummq.replication.leadership.RecordedLogOutcomes;
import io.quorummq.replication.state.MemoryState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the cluster time after shutdowns, failovers and wall clock changes, on real Raft nodes. */
@Tag("slow")
final class ClusterTimeKeeperTest {
    private static final Duration HOUR = Duration.ofHours(1);
    /** The tolerance for the time that an overloaded machine may need between reading one clock and another. */
    private static final long SLACK_MILLIS = 5_000;

    @TempDir
    Path directory;

    @Test
    void oneWrongClockIsOutvotedAfterFullShutdown() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings())) {
            write(cluster.form().leader(), 1);
            cluster.closeAll();
            var wrong = cluster.restarted(cluster.nodes.get(0), HOUR);
            cluster.restarted(cluster.nodes.get(1), Duration.ZERO);
            cluster.restarted(cluster.nodes.get(2), Duration.ZERO);

            wrong.raft.open(RaftMember.StartupMode.RESTART);
            cluster.nodes.get(1).raft.open(RaftMember.StartupMode.RESTART);
            write(cluster.leader(), 2);
            // The two nodes disagree. The time must not be early, even if the leader is the node whose clock is ahead.
            assertThat(millisAheadOfSystemClock(cluster.leader())).isBetween(-SLACK_MILLIS, SLACK_MILLIS);
            cluster.nodes.get(2).raft.open(RaftMember.StartupMode.RESTART);

            await().atMost(TestCluster.PATIENCE)
                    .until(() -> cluster.nodes.stream()
                            .allMatch(node -> node.clock.clockSkewMillis().isPresent()));
            for (var node : cluster.nodes) {
                assertThat(millisAheadOfSystemClock(node)).as(node.toString()).isBetween(-SLACK_MILLIS, SLACK_MILLIS);
            }
            assertThat(wrong.clock.clockSkewMillis().getAsLong())
                    .isBetween(HOUR.toMillis() - SLACK_MILLIS, HOUR.toMillis() + SLACK_MILLIS);
        }
    }

    /**
     * All wall clocks are set forward. Neither a node that restarts afterward nor the next leader may adopt that time.
     */
    @Test
    void restartedNodeAndNextLeaderContinueRunningClusterTime() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var leader = cluster.leader();
            write(leader, 1);
            cluster.nodes.forEach(node -> node.wallAhead = HOUR);
            var started = cluster.restarted(cluster.othersThan(leader).get(0), HOUR);

            started.raft.open(RaftMember.StartupMode.RESTART);
            await().atMost(TestCluster.PATIENCE)
                    .until(() -> started.clock.clockSkewMillis().isPresent());
            leader.raft.close();
            var next = cluster.leaderOtherThan(leader);
            write(next, 2);

            assertThat(List.of(millisAheadOfSystemClock(started), millisAheadOfSystemClock(next)))
                    .allSatisfy(ahead -> assertThat(ahead).isBetween(-SLACK_MILLIS, SLACK_MILLIS));
        }
    }

    @Test
    void singleNodeStartsFromOwnWallClock() throws Exception {
        try (var cluster = new TestCluster(directory, 1, TestCluster.singleNodeSettings())) {
            write(cluster.form().leader(), 1);
            var again = cluster.restarted(cluster.nodes.get(0), HOUR);

            again.raft.open(RaftMember.StartupMode.RESTART);

            write(cluster.leader(), 2);
            assertThat(again.clock.clockSkewMillis().getAsLong()).isBetween(-SLACK_MILLIS, SLACK_MILLIS);
        }
    }

    private static void write(Node leader, long number) throws Exception {
        var log = leader.leadership().orElseThrow().log();
        log.append(MemoryState.number(number), new RecordedLogOutcomes().of(number));
        log.barrier().get(20, TimeUnit.SECONDS);
    }

    private static long millisAheadOfSystemClock(Node node) {
        return node.clock.millis() - System.currentTimeMillis();
    }
}
