/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.consensus.RaftMember.StartupMode;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Property;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests moving a replica to another node, in a group whose log no longer reaches back to its first entry. */
@LongGroup.Replication
final class ReplicaMoveTest {
    private static final Duration PATIENCE = TestCluster.PATIENCE;

    private static final Duration STAGING_TIMEOUT = Duration.ofSeconds(12);

    @TempDir
    Path directory;

    private final AtomicInteger downloadsBegun = new AtomicInteger();
    private FileBackedCluster replicas;
    private TestCluster cluster;

    @BeforeEach
    void formGroupWithPurgedLog() throws Exception {
        replicas = new FileBackedCluster(
                directory, 3, TestRaftSettings.withNewMemberSilence(TestCluster.settings(), STAGING_TIMEOUT));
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
        assertThat(errorsWhileRemoving(old)).isEmpty();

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

    /** Removes a running member, and returns the errors that the periodic checks log until it has closed itself. */
    private List<String> errorsWhileRemoving(TestCluster.Node leaving) throws Exception {
        var errors = new CopyOnWriteArrayList<String>();
        var logger = (Logger) LogManager.getLogger(RunningMember.class);
        var appender = new AbstractAppender("errors", null, null, true, Property.EMPTY_ARRAY) {
            @Override
            public void append(LogEvent event) {
                if (event.getLevel().equals(Level.ERROR)) {
                    errors.add(event.getMessage().getFormattedMessage() + ": " + event.getThrown());
                }
            }
        };
        appender.start();
        logger.addAppender(appender);
        try {
            cluster.changeMembers(null, leaving);
            await().atMost(PATIENCE).until(() -> leaving.raft.part() == RaftMember.Participation.REMOVED);
        } finally {
            logger.removeAppender(appender);
        }
        return errors;
    }

    @Test
    void slowTransferOutlastsTheStagingTimeoutWhileClientsWrite() throws Exception {
        var leader = cluster.leader();
        var leaving = cluster.othersThan(leader).get(0);
        var target = addThrottledTarget();
        var change = beginMove(leader, leaving, target);
        awaitThrottling(target);
        var received = target.raft.snapshotBytesReceived();

        replicas.fill(leader, 600);
        replicas.assertIdentical(cluster.othersThan(target));
        FileBackedCluster.checkpoint(cluster.othersThan(target));
        await().during(STAGING_TIMEOUT.plusSeconds(3)).atMost(PATIENCE).until(() -> !change.isDone());
        assertThat(target.raft.snapshotBytesReceived()).isEqualTo(received);
        var load = replicas.load(leader.leadership().orElseThrow().log());
        target.raft.limitJoinRate(0);
        change.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        load.stop();

        assertMoved(leaving, target);
        assertThat(downloadsBegun).hasValue(1);
        assertThat(replicas.acks.failed).isEmpty();
    }

    @Test
    void transferFromAFollowerContinuesWhenTheChangeFailsAndIsRepeated() throws Exception {
        var first = cluster.leader();
        var target = addThrottledTarget();
        var leaderReads = new AtomicInteger();
        replicas.disk(first).onStep(step -> leaderReads.addAndGet(step.startsWith("read data/") ? 1 : 0));
        var change = beginMove(first, cluster.othersThan(first).get(0), target);
        awaitThrottling(target);
        assertThat(leaderReads).hasValue(0);

        first.raft.leaderRole().resign().get(30, TimeUnit.SECONDS);
        assertThat(change).failsWithin(PATIENCE);
        var next = cluster.leader();
        var leaving = cluster.othersThan(next).get(0);
        var repeated = beginMove(next, leaving, target);
        await().atMost(PATIENCE)
                .until(() -> target.raft.status().term() == next.raft.status().term());
        target.raft.limitJoinRate(0);
        repeated.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

        assertMoved(leaving, target);
        assertThat(downloadsBegun).hasValue(1);
    }

    @Test
    void receivedBlocksAreKeptWhileNoSourceIsAvailable() throws Exception {
        var leader = cluster.leader();
        var target = addThrottledTarget();
        var unused = beginMove(leader, cluster.othersThan(leader).get(0), target);
        awaitThrottling(target);

        for (var source : cluster.othersThan(target)) {
            source.raft.close();
        }
        target.raft.limitJoinRate(0);
        await().atMost(PATIENCE).until(() -> !target.raft.isReceivingSnapshot());
        var received = target.raft.snapshotBytesReceived();
        for (var source : cluster.othersThan(target)) {
            source.raft.open(StartupMode.RESTART);
        }
        var leaving = cluster.othersThan(cluster.leader()).get(0);
        cluster.changeMembers(target, leaving);

        assertMoved(leaving, target);
        assertThat(target.raft.snapshotBytesReceived()).isBetween(received, (long) FileBackedCluster.FILE_BYTES);
    }

    @Test
    void deadReplicaIsReplacedAndTheRateRisesWhenTheLeadersDiskIsAtRisk() throws Exception {
        var leader = cluster.leader();
        var dead = cluster.othersThan(leader).get(0);
        dead.raft.close();
        leader.freeBytes = TestCluster.MIN_FREE_BYTES;
        var target = addThrottledTarget();
        // Without an increase, the transfer would take more than a minute.
        target.raft.limitJoinRate(FileBackedCluster.FILE_BYTES / 100);

        beginMove(leader, dead, target).get(50, TimeUnit.SECONDS);

        assertMoved(dead, target);
    }

    @Test
    void leaderWithoutAMajorityStepsDownDuringASlowTransfer() throws Exception {
        var leader = cluster.leader();
        var followers = cluster.othersThan(leader);
        var target = addThrottledTarget();
        var change = beginMove(leader, followers.get(0), target);
        awaitThrottling(target);

        for (var follower : followers) {
            follower.raft.close();
        }

        await().atMost(FileBackedCluster.PATIENCE)
                .until(() -> !leader.raft.status().leads());
        assertThat(change).failsWithin(PATIENCE);
    }

    @Test
    void discardEndsAThrottledTransfer() throws Exception {
        var leader = cluster.leader();
        var target = addThrottledTarget();
        var unused = beginMove(leader, cluster.othersThan(leader).get(0), target);
        awaitThrottling(target);

        target.raft.discard();

        assertThat(target.raft.isReceivingSnapshot()).isFalse();
        assertThat(replicas.files(target).resolve("import")).doesNotExist();
    }

    @Test
    void voterRepairsItsFilesWithoutALimit() throws Exception {
        var voter = cluster.othersThan(cluster.leader()).get(0);
        voter.raft.limitJoinRate(1);
        Files.write(replicas.files(voter).resolve("data/1"), new byte[FileBackedCluster.FILE_BYTES]);

        voter.raft.repair(PATIENCE).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

        assertThat(voter.raft.snapshotBytesReceived()).isGreaterThan(FileBackedCluster.FILE_BYTES / 2);
    }

    /** Opens a joining node whose transfer practically stops after the first batch of blocks. */
    private TestCluster.Node addThrottledTarget() throws IOException {
        var target = cluster.addClosed("n4", replicas.add());
        replicas.disk(target).onStep(step -> downloadsBegun.addAndGet(step.equals("mkdir import") ? 1 : 0));
        target.raft.limitJoinRate(1);
        target.raft.open(StartupMode.JOINING);
        return target;
    }

    private static CompletableFuture<Void> beginMove(
            TestCluster.Node leader, TestCluster.Node leaving, TestCluster.Node target) {
        var now = leader.raft.membership().members();
        var next = new ArrayList<>(now);
        next.set(next.indexOf(leaving.member), target.member);
        return leader.raft.membership().change(now, next);
    }

    private static void awaitThrottling(TestCluster.Node target) {
        await().atMost(PATIENCE).until(() -> target.raft.snapshotBytesReceived() > 0);
    }

    private void assertMoved(TestCluster.Node leaving, TestCluster.Node target) {
        replicas.assertIdentical(cluster.othersThan(leaving));
        assertThat(cluster.leader().raft.membership().members())
                .hasSize(3)
                .contains(target.member)
                .doesNotContain(leaving.member);
        assertNoHalts();
    }

    private void assertNoHalts() {
        assertThat(cluster.nodes).allSatisfy(node -> assertThat(node.halts).isEmpty());
    }
}
