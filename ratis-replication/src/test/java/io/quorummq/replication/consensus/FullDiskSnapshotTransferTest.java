/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.snapshot.DiskSpace;
import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.FileOperation;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a lagging replica catches up when the disks of the cluster are nearly full. */
@LongGroup.Replication
final class FullDiskSnapshotTransferTest {
    private static final FileId UNCHANGED = new FileId(2);
    private static final int UNCHANGED_BYTES = 4 << 20;
    private static final long TRANSFER_MIN_FREE_BYTES =
            new DiskSpace(() -> 0, TestCluster.MIN_FREE_BYTES).transferMinFreeBytes();

    @TempDir
    Path directory;

    private final List<String> stagedWrites = new CopyOnWriteArrayList<>();
    private final AtomicInteger attempts = new AtomicInteger();
    private FileBackedCluster replicas;
    private TestCluster cluster;
    private TestCluster.Node away;

    /** Closes a follower that has the large file {@link #UNCHANGED}, while the others change another file. */
    @BeforeEach
    void createLaggingFollower() throws Exception {
        replicas = new FileBackedCluster(directory, 3, TestCluster.settings());
        cluster = replicas.cluster().form();
        replicas.fill(cluster.leader(), 20);
        createFile(UNCHANGED, UNCHANGED_BYTES);
        replicas.assertReplicasIdentical();
        away = cluster.othersThan(cluster.leader()).get(0);
        away.raft.close();
        replicas.fill(cluster.leader(), 300);
    }

    @AfterEach
    void closeCluster() {
        replicas.close();
    }

    @Test
    void clusterThatRejectsProducersRestoresReplica() throws Exception {
        cluster.nodes.forEach(node -> node.freeBytes = TestCluster.MIN_FREE_BYTES - 1);

        openLaggingFollower();

        replicas.assertReplicasIdentical();
        assertThat(stagedWrites).contains(stagedWrite(FileId.FIRST));
    }

    @Test
    void targetWithoutRoomForSecondCopyKeepsUnchangedFilesInPlace() throws Exception {
        away.freeBytes = TRANSFER_MIN_FREE_BYTES + UNCHANGED_BYTES - 1;

        openLaggingFollower();

        replicas.assertReplicasIdentical();
        await().atMost(FileBackedCluster.PATIENCE).until(() -> away.raft.isOpen() && !away.raft.isReceivingSnapshot());
        assertThat(stagedWrites).contains(stagedWrite(FileId.FIRST)).doesNotContain(stagedWrite(UNCHANGED));
        assertThat(cluster.nodes).allSatisfy(node -> assertThat(node.halts).isEmpty());
    }

    @Test
    void targetWithoutRoomForNewFilesWritesNothingUntilSpaceIsFreed() throws Exception {
        createFile(new FileId(3), 1 << 20);
        away.freeBytes = TRANSFER_MIN_FREE_BYTES + (1 << 20) - 1;

        openLaggingFollower();

        // Each failed attempt ends by deleting the staging directory.
        await().atMost(FileBackedCluster.PATIENCE).until(() -> attempts.get() >= 2);
        assertThat(stagedWrites).isEmpty();
        assertThat(away.raft.isOpen()).isTrue();

        away.freeBytes = Long.MAX_VALUE;

        replicas.assertReplicasIdentical();
    }

    @Test
    void closedMemberMakesRoomFromTheFilesThatTheOthersHaveDeletedAndCompletesAFailedTransfer() throws Exception {
        var unchanged = replicas.files(away).resolve("data/" + UNCHANGED);
        // Other shards or the log take so much that this shard alone cannot make enough room to reopen.
        away.freeBytes = TRANSFER_MIN_FREE_BYTES / 2;
        FileBackedCluster.purge(cluster.othersThan(away));
        away.raft.refreshToFreeSpace();
        assertThat(away.raft.snapshotBytesReceived()).isZero();
        assertThat(unchanged).exists();

        var log = cluster.leader().leadership().orElseThrow().log();
        log.append(new FileOperation.Delete(UNCHANGED), replicas.acks.of(0));
        log.barrier().get(30, TimeUnit.SECONDS);
        var isFailing = new AtomicBoolean(true);
        replicas.disk(away).onStep(step -> {
            if (isFailing.get() && step.startsWith("write import/data")) {
                throw new IllegalStateException("the test fails the transfer");
            }
        });

        await().atMost(FileBackedCluster.PATIENCE).untilAsserted(() -> {
            cluster.othersThan(away).forEach(node -> node.raft.checkpointSoon());
            away.raft.refreshToFreeSpace();
            assertThat(unchanged).doesNotExist();
        });
        assertThat(away.raft.isIncomplete()).isTrue();

        isFailing.set(false);
        await().atMost(FileBackedCluster.PATIENCE).until(() -> {
            away.raft.refreshToFreeSpace();
            return !away.raft.isIncomplete();
        });
        assertThat(away.raft.isOpen()).isFalse();
        away.raft.open(RaftMember.StartupMode.RESTART);
        replicas.assertReplicasIdentical();
    }

    private void createFile(FileId id, int bytes) throws Exception {
        var log = cluster.leader().leadership().orElseThrow().log();
        log.append(new FileOperation.Create(id, new FileName("paging/" + id)), replicas.acks.of(0));
        log.append(new FileOperation.Fill(id, bytes), replicas.acks.of(0));
        log.barrier().get(30, TimeUnit.SECONDS);
    }

    private void openLaggingFollower() throws IOException {
        FileBackedCluster.purge(cluster.othersThan(away));
        replicas.disk(away).onStep(step -> {
            if (step.startsWith("write import/data")) {
                stagedWrites.add(step);
            } else if (step.equals("rmdir import") && away.raft.isReceivingSnapshot()) {
                attempts.incrementAndGet();
            }
        });
        away.raft.open(RaftMember.StartupMode.RESTART);
    }

    private static String stagedWrite(FileId file) {
        return "write import/data/" + file;
    }
}
