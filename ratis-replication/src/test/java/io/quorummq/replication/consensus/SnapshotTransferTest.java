/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.leadership.ReplicaLag;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that replicas that cannot catch up from the log receive a snapshot from another replica over real sockets,
 * despite faults during the transfer.
 */
@LongGroup.Replication
final class SnapshotTransferTest {
    private static final Duration PATIENCE = FileBackedCluster.PATIENCE;
    private static final String SNAPSHOT_NOTICE = "RaftServerImpl.installSnapshot";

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
    void laggingFollowerReceivesSnapshotUnderLoad() throws Exception {
        var away = replicas.createLaggingFollower();
        var log = cluster.leader().leadership().orElseThrow().log();
        var load = replicas.load(log);

        away.raft.open(RaftMember.StartupMode.RESTART);

        await().atMost(PATIENCE)
                .until(() -> away.raft.isOpen() && away.raft.status().checkpointIndex() > 0);
        load.stop();
        replicas.assertReplicasIdentical();
        assertThat(replicas.acks.failed).isEmpty();
        assertThat(cluster.nodes).allSatisfy(node -> assertThat(node.halts).isEmpty());
    }

    /** Only heartbeats tell the leader the follower's position, because no entry follows the snapshot. */
    @Test
    void idleLeaderLearnsThatFollowerHasCaughtUpThroughSnapshot() throws Exception {
        var away = replicas.createLaggingFollower();
        var leader = cluster.leader();
        var transfer = replicas.openWithPausedTransfer(away);
        CodeInjectionForTesting.put(SNAPSHOT_NOTICE, (local, remote, arguments) -> {
            throw new IllegalStateException("the snapshot notice is lost");
        });
        try {
            transfer.resume();

            replicas.assertReplicasIdentical();
            await().atMost(Duration.ofSeconds(20))
                    .untilAsserted(() -> assertThat(leader.raft.figures().lags())
                            .extracting(ReplicaLag::entries)
                            .containsExactly(0L, 0L));
        } finally {
            CodeInjectionForTesting.remove(SNAPSHOT_NOTICE);
        }
    }

    /** The node has stored a configuration from a snapshot notice, and a data entry was committed at its index. */
    @Test
    void transferReplacesAbandonedConfigurationWhoseIndexItSkips() throws Exception {
        var away = replicas.createLaggingFollower();
        var leader = cluster.leader();
        var skipped = leader.raft.status().checkpointIndex() - 1;
        RaftConfigurationFiles.makeDurable(
                away.log(), RaftConfigurationFilesTest.configuration(skipped, away.member, leader.member));
        var storedBeforeCompletion = new AtomicLong(skipped);
        replicas.disk(away).onStep(step -> {
            if (step.equals("rename import/complete.tmp")) {
                storedBeforeCompletion.set(RaftConfigurationFiles.keptIndex(away.log()));
            }
        });

        away.raft.open(RaftMember.StartupMode.RESTART);

        replicas.assertReplicasIdentical();
        await().atMost(PATIENCE).until(() -> away.raft.isOpen() && !away.raft.isReceivingSnapshot());
        assertThat(away.raft.membership().members()).hasSize(3);
        assertThat(storedBeforeCompletion.get())
                .as("index that a crash would leave")
                .isNotEqualTo(skipped);

        away.raft.close();
        away.raft.open(RaftMember.StartupMode.RESTART);

        assertThat(away.raft.membership().members()).hasSize(3);
    }

    @Test
    void emptyMemberReceivesSnapshot() throws Exception {
        var late = cluster.nodes.get(2);
        for (var node : cluster.nodes.subList(0, 2)) {
            node.raft.open(RaftMember.StartupMode.FIRST_START);
        }
        replicas.fill(cluster.leader(), 300);
        FileBackedCluster.purge(cluster.nodes.subList(0, 2));

        late.raft.open(RaftMember.StartupMode.FIRST_START);

        replicas.assertReplicasIdentical();
    }

    @Test
    void newMemberIsAdmittedAndReceivesSnapshotUnderLoad() throws Exception {
        cluster.form();
        replicas.fill(cluster.leader(), 300);
        FileBackedCluster.purge(cluster.nodes);
        var state = replicas.add();
        var load = replicas.load(cluster.leader().leadership().orElseThrow().log());

        var joining = cluster.joining("n4", state);
        cluster.changeMembers(joining, null);

        load.stop();
        replicas.assertReplicasIdentical();
        assertThat(joining.raft.part()).isEqualTo(RaftMember.Participation.MEMBER);
        assertThat(joining.raft.membership().members()).hasSize(4).contains(joining.member);
        assertThat(cluster.nodes).allSatisfy(node -> assertThat(node.halts).isEmpty());
    }

    @Test
    void transferResumesAfterCrashInTheMiddle() throws Exception {
        var away = replicas.createLaggingFollower();
        var disk = replicas.disk(away);
        var writes = new AtomicInteger();
        disk.onStep(step -> {
            if (step.startsWith("write import/data") && writes.incrementAndGet() == 10) {
                disk.crash();
            }
        });
        away.raft.open(RaftMember.StartupMode.RESTART);
        await().atMost(PATIENCE).until(() -> writes.get() >= 10);
        away.raft.close();
        assertThat(Files.exists(replicas.files(away).resolve("import"))).isTrue();
        disk.revive();

        away.raft.open(RaftMember.StartupMode.RESTART);

        replicas.assertReplicasIdentical();
        assertThat(Files.exists(replicas.files(away).resolve("import"))).isFalse();
    }

    @Test
    void completedTransferTakesEffectAfterCrash() throws Exception {
        var away = replicas.createLaggingFollower();
        var disk = replicas.disk(away);
        var complete = new CountDownLatch(1);
        disk.onStep(step -> {
            if (step.equals("renamed import/complete.tmp")) {
                disk.crash();
                complete.countDown();
            }
        });
        away.raft.open(RaftMember.StartupMode.RESTART);
        assertThat(complete.await(60, TimeUnit.SECONDS)).isTrue();
        away.raft.close();
        cluster.isolate(away);
        disk.revive();

        away.raft.open(RaftMember.StartupMode.RESTART);

        assertThat(away.raft.status().checkpointIndex()).isGreaterThan(100);
        cluster.heal();
        replicas.assertReplicasIdentical();
    }

    @Test
    void transferSurvivesSourceFailure() throws Exception {
        var away = replicas.createLaggingFollower();
        var source = cluster.leader();
        var installation = replicas.openWithPausedTransfer(away);

        source.raft.close();
        installation.resume();

        await().atMost(PATIENCE)
                .until(() -> away.raft.isOpen() && away.raft.status().checkpointIndex() > 100);
        source.raft.open(RaftMember.StartupMode.RESTART);
        replicas.assertReplicasIdentical();
    }

    @Test
    void remainingTwoNodesServeOnceTargetHasSnapshot() throws Exception {
        var away = replicas.createLaggingFollower();
        var source = cluster.leader();
        var installation = replicas.openWithPausedTransfer(away);
        source.raft.close();
        installation.resume();

        var next = cluster.leaderOtherThan(source);
        replicas.fill(next, 1);
    }

    @Test
    void transferSurvivesLeaderChange() throws Exception {
        var away = replicas.createLaggingFollower();
        var old = cluster.leader();
        var next = cluster.othersThan(old).stream()
                .filter(node -> node != away)
                .findFirst()
                .orElseThrow();
        var installation = replicas.openWithPausedTransfer(away);

        old.raft
                .leaderRole()
                .transferLeadership(next.member.id(), Duration.ofSeconds(5))
                .get(30, TimeUnit.SECONDS);
        replicas.fill(cluster.leaderOtherThan(old), 20);
        installation.resume();

        replicas.assertReplicasIdentical();
    }

    @Test
    void retainsLogUntilTargetHasCaughtUp() throws Exception {
        var away = replicas.createLaggingFollower();
        var leader = cluster.leader();
        var installation = replicas.openWithPausedTransfer(away);

        var before = leader.raft.status().checkpointIndex();
        replicas.fill(leader, 200);
        leader.raft.checkpointSoon();
        await().atMost(PATIENCE).until(() -> leader.raft.status().checkpointIndex() > before + 50);
        var kept = firstIndex(FileBackedCluster.segments(leader).get(0));
        installation.resume();

        replicas.assertReplicasIdentical();
        assertThat(kept).isLessThanOrEqualTo(before + 1);
        assertThat(installation.begun()).isEqualTo(1);
    }

    @Test
    void nodeEndingAtStartOfLeaderLogContinuesFromThere() throws Exception {
        // With these settings, only a new term starts a new segment, and no entry before a checkpoint is retained.
        var settings = TestRaftSettings.withLog(TestCluster.settings(), 32 << 20, 8 << 10, 0, 1L << 30);
        cluster = replicas.cluster(settings).form();
        var old = cluster.leader();
        var away = cluster.othersThan(old).get(0);
        var next = cluster.othersThan(old).get(1);
        replicas.fill(old, 50);
        await().atMost(PATIENCE)
                .until(() ->
                        away.raft.status().appliedIndex() == old.raft.status().appliedIndex());
        FileBackedCluster.checkpoint(List.of(away));
        away.raft.close();

        old.raft
                .leaderRole()
                .transferLeadership(next.member.id(), Duration.ofSeconds(5))
                .get(30, TimeUnit.SECONDS);
        replicas.fill(cluster.leaderOtherThan(old), 50);
        FileBackedCluster.purge(List.of(old, next));
        away.raft.open(RaftMember.StartupMode.RESTART);

        replicas.assertReplicasIdentical();
    }

    @Test
    void closeStopsRunningTransfer() throws Exception {
        var away = replicas.createLaggingFollower();
        var writes = new AtomicInteger();
        replicas.disk(away).onStep(step -> {
            if (step.startsWith("write import/data")) {
                writes.incrementAndGet();
            }
        });
        away.raft.open(RaftMember.StartupMode.RESTART);
        await().atMost(PATIENCE)
                .until(() -> writes.get() > 0
                        || replicas.state(away).store().checkpointed().index() > 100);

        away.raft.close();

        assertThat(away.raft.isReceivingSnapshot()).isFalse();
        assertThat(away.raft.isOpen()).isFalse();
        away.raft.open(RaftMember.StartupMode.RESTART);
        replicas.assertReplicasIdentical();
    }

    private static long firstIndex(String segment) {
        return Long.parseLong(segment.replaceAll("log_(inprogress_)?([0-9]+).*", "$2"));
    }
}
