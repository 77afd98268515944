/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.FileId;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a replica with damaged files receives a snapshot from another replica before it becomes the leader or
 * participates again.
 */
@Tag("slow")
@LongGroup.Replication
final class ReplicaRepairTest {
    private static final Duration PATIENCE = FileBackedCluster.PATIENCE;
    /** A follower that has not responded for this long gets only one heartbeat per second. */
    private static final Duration SELDOM_ASKED = Duration.ofSeconds(4);

    @TempDir
    Path directory;

    private FileBackedCluster replicas;
    private TestCluster cluster;

    @BeforeEach
    void makeCluster() throws IOException {
        replicas = new FileBackedCluster(directory, 3, TestCluster.settings());
        cluster = replicas.cluster();
    }

    @AfterEach
    void closeCluster() {
        replicas.close();
    }

    @Test
    void nodeWithoutIntactManifestReceivesSnapshotBeforeOpening() throws Exception {
        cluster.form();
        replicas.fill(cluster.leader(), 300);
        FileBackedCluster.purge(cluster.nodes);
        var damaged = cluster.othersThan(cluster.leader()).get(0);
        damaged.raft.close();
        flipByteOfEachManifest(replicas.files(damaged));

        damaged.raft.open(RaftMember.StartupMode.RESTART);

        await().atMost(PATIENCE).until(damaged.raft::isOpen);
        replicas.assertReplicasIdentical();
    }

    @Test
    void nodeWhoseStoredConfigurationConflictsWithLogOpensAndCatchesUp() throws Exception {
        var leader = cluster.form().leader();
        replicas.fill(leader, 20);
        replicas.assertReplicasIdentical();
        var follower = cluster.othersThan(leader).get(0);
        var index = follower.raft.status().appliedIndex();
        follower.raft.close();
        RaftConfigurationFiles.makeDurable(
                follower.log(), RaftConfigurationFilesTest.configuration(index, follower.member, leader.member));

        follower.raft.open(RaftMember.StartupMode.RESTART);

        assertThat(follower.raft.membership().members()).hasSize(3);
        replicas.fill(cluster.leader(), 20);
        replicas.assertReplicasIdentical();
        assertThat(follower.halts).isEmpty();
    }

    @Test
    void nodeOfflineForSecondsReceivesLogAfterSnapshot() throws Exception {
        var keepsItsLog = TestRaftSettings.withLog(TestCluster.settings(), 64 << 10, 8 << 10, 1_000, 1L << 30);
        cluster = replicas.cluster(keepsItsLog).form();
        var leader = cluster.leader();
        replicas.fill(leader, 100);
        FileBackedCluster.checkpoint(cluster.nodes);
        var damaged = cluster.othersThan(leader).get(0);
        damaged.raft.close();
        flipByteOfEachManifest(replicas.files(damaged));
        replicas.fill(leader, 50);
        FileBackedCluster.checkpoint(cluster.othersThan(damaged));
        var load = replicas.load(leader.leadership().orElseThrow().log());
        await().atMost(PATIENCE).until(() -> silence(leader, damaged).compareTo(SELDOM_ASKED) > 0);

        damaged.raft.open(RaftMember.StartupMode.RESTART);

        await().atMost(PATIENCE).until(damaged.raft::isOpen);
        load.stop();
        replicas.assertReplicasIdentical();
    }

    @Test
    void nodeWithGapBeforeLogStaysClosedUntilRepairedAndKeepsLog() throws Exception {
        cluster.form();
        replicas.fill(cluster.leader(), 300);
        FileBackedCluster.purge(cluster.nodes);
        var holed = cluster.othersThan(cluster.leader()).get(0);
        var others = cluster.othersThan(holed);
        holed.raft.close();
        for (var other : others) {
            other.raft.close();
        }
        deleteManifests(replicas.files(holed));
        var log = FileBackedCluster.segments(holed);

        holed.raft.open(RaftMember.StartupMode.RESTART);

        assertThat(holed.raft.isOpen()).isFalse();
        assertThat(holed.raft.isReceivingSnapshot()).isTrue();
        assertThat(FileBackedCluster.segments(holed)).isEqualTo(log);
        for (var other : others) {
            other.raft.open(RaftMember.StartupMode.RESTART);
        }
        await().atMost(PATIENCE).until(holed.raft::isOpen);
        replicas.assertReplicasIdentical();
    }

    @Test
    void damagedNodeDoesNotBecomeLeaderAndRepairFetchesDifferences() throws Exception {
        cluster.form();
        replicas.fill(cluster.leader(), 100);
        FileBackedCluster.purge(cluster.nodes);
        var leader = cluster.leader();
        var damaged = cluster.othersThan(leader).get(0);
        flipByte(replicas.files(damaged).resolve("data/1"), 100_000);
        var state = replicas.state(damaged);
        assertThatThrownBy(() -> state.store().read(FileId.FIRST, 0, ByteBuffer.allocate(FileBackedCluster.FILE_BYTES)))
                .isInstanceOf(DamageException.class);
        assertThat(state.damage().locations()).hasSize(1);

        leader.raft
                .leaderRole()
                .transferLeadership(damaged.member.id(), Duration.ofSeconds(5))
                .get(30, TimeUnit.SECONDS);
        await().atMost(PATIENCE)
                .until(() -> cluster.othersThan(damaged).stream()
                        .anyMatch(node -> node.leadership().isPresent()));
        assertThat(damaged.handler.leaderships).isEmpty();
        damaged.raft.repair(Duration.ofSeconds(30)).get(60, TimeUnit.SECONDS);

        assertThat(state.damage().locations()).isEmpty();
        replicas.assertReplicasIdentical();
        state.store().read(FileId.FIRST, 0, ByteBuffer.allocate(FileBackedCluster.FILE_BYTES));
    }

    @Test
    void repairWithoutSourceLeavesNodeOpen() throws Exception {
        cluster.form();
        replicas.fill(cluster.leader(), 50);
        var alone = cluster.nodes.get(0);
        for (var other : cluster.othersThan(alone)) {
            other.raft.close();
        }

        var repair = alone.raft.repair(Duration.ZERO);

        assertThatThrownBy(() -> repair.get(60, TimeUnit.SECONDS)).hasMessageContaining("no node sent its files");
        assertThat(alone.raft.isOpen()).isTrue();
    }

    private static void flipByteOfEachManifest(Path files) throws IOException {
        try (var manifests = Files.newDirectoryStream(files, "manifest-*")) {
            for (var manifest : manifests) {
                flipByte(manifest, 20);
            }
        }
    }

    private static void flipByte(Path file, long offset) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            var one = ByteBuffer.allocate(1);
            channel.read(one, offset);
            one.put(0, (byte) ~one.get(0)).flip();
            channel.write(one, offset);
        }
    }

    private static void deleteManifests(Path files) throws IOException {
        try (var manifests = Files.newDirectoryStream(files, "manifest-*")) {
            for (var manifest : manifests) {
                Files.delete(manifest);
            }
        }
    }

    private static Duration silence(TestCluster.Node leader, TestCluster.Node follower) {
        return leader.raft.figures().lags().stream()
                .filter(lag -> lag.member().equals(follower.member.id()))
                .map(lag -> Duration.ofMillis(lag.silenceMillis()))
                .findFirst()
                .orElseThrow();
    }
}
