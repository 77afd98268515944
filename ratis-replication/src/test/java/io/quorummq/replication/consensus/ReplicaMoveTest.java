/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.replication.consensus.RaftMember.StartupMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests moving a replica to another node, in a group whose log no longer reaches back to its first entry. */
@Tag("slow")
@Tag("fault")
final class ReplicaMoveTest {
    private static final Duration PATIENCE = TestCluster.PATIENCE;

    @TempDir
    Path directory;

    private FileBackedCluster replicas;
    private TestCluster cluster;

    @BeforeEach
    void formGroupWithPurgedLog() throws Exception {
        replicas = new FileBackedCluster(directory, 3, TestCluster.settings());
        cluster = replicas.cluster().form();
        replicas.fill(cluster.leader(), 300);
        replicas.assertReplicasIdentical();
        FileBackedCluster.purge(cluster.nodes);
    }

    @AfterEach
    void closeCluster() {
        replicas.close();
    }

    @Test
    void nodeLeavesAndJoinsAgainInTheSameProcess() throws Exception {
        var leader = cluster.leader();
        var old = cluster.othersThan(leader).get(0);
        cluster.changeMembers(null, old);

        old.raft.discard();
        var returned = replicas.recreate(old);
        old.raft.discard();
        replicas.fill(leader, 20);
        returned.raft.open(StartupMode.JOINING);
        cluster.changeMembers(returned, null);

        replicas.assertReplicasIdentical();
        assertThatThrownBy(() -> old.raft.open(StartupMode.JOINING)).hasMessageContaining("has been discarded");
        assertThat(returned.calls.call(returned.member.peerAddress(), "snapshot-0", new byte[0], PATIENCE))
                .as("the services of the new member outlive a repeated discard of the old one")
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withMessageContaining("the snapshot request cannot be read");

        leader.raft
                .leaderRole()
                .transferLeadership(returned.member.id(), Duration.ofSeconds(10))
                .get(30, TimeUnit.SECONDS);
        replicas.fill(cluster.leaderOtherThan(leader), 20);

        replicas.assertReplicasIdentical();
        assertNoHalts();
    }

    private void assertNoHalts() {
        assertThat(cluster.nodes).allSatisfy(node -> assertThat(node.halts).isEmpty());
    }
}
