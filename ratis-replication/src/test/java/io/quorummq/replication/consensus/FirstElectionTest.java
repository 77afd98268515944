/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a new group can elect its first leader without waiting for the election timeout. */
final class FirstElectionTest {
    private static final RaftSettings NEVER_TIMING_OUT =
            TestCluster.settings().withElectionTimeouts(Duration.ofMinutes(5), Duration.ofMinutes(6));

    @Test
    void memberThatStartsTheFirstElectionWinsItAndOthersCannotRepeatIt(@TempDir Path directory) throws Exception {
        try (var cluster = new TestCluster(directory, 3, NEVER_TIMING_OUT)) {
            cluster.form();
            var chosen = cluster.nodes.get(1);
            var other = cluster.nodes.get(2);

            chosen.raft.startFirstElection();

            assertThat(cluster.leader()).isSameAs(chosen);
            await().atMost(TestCluster.PATIENCE).until(() -> other.raft.status().leader() != null);
            other.raft.startFirstElection();
            assertThat(other.raft.status().leader()).isEqualTo(chosen.member.id());
            assertThat(other.raft.status().term()).isEqualTo(1);
        }
    }
}
