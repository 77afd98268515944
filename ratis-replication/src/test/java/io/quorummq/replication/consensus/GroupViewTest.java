/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.consensus.RaftMember.StartupMode;
import io.quorummq.replication.leadership.RecordedLogOutcomes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class GroupViewTest {
    @Test
    void returningFollowerLearnsHowFarTheLeaderIsAndForgetsTheLeaderWhenCutOff(@TempDir Path directory)
            throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var leader = cluster.leader();
            var log = leader.leadership().orElseThrow().log();
            var away = cluster.othersThan(leader).get(0);
            away.raft.close();
            assertThat(away.raft.view()).isEmpty();
            var acks = new RecordedLogOutcomes();
            for (var i = 0; i < 20; i++) {
                acks.appendAll(log, i, 1);
                log.barrier().get(30, TimeUnit.SECONDS);
            }
            var committed = leader.raft.status().committedIndex();

            away.raft.open(StartupMode.RESTART);

            var first = await().atMost(TestCluster.PATIENCE)
                    .pollInterval(Duration.ofMillis(1))
                    .until(
                            () -> away.raft.view().orElseThrow(),
                            view -> view.leaderCommitIndex().isPresent());
            assertThat(first.leaderCommitIndex().orElseThrow()).isGreaterThanOrEqualTo(committed);

            cluster.isolate(away);
            await().atMost(TestCluster.PATIENCE)
                    .until(() -> !away.raft.view().orElseThrow().hasLeader());
        }
    }
}
