/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static io.quorummq.replication.consensus.PeerRequests.Transport.GRPC;
import static io.quorummq.replication.consensus.PeerRequests.Transport.LINK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.consensus.MockPeers.Leader;
import io.quorummq.replication.consensus.PeerRequests.Append;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Requests that arrive late, twice or ahead of others must not affect a follower's members, commits or durability. */
@Tag("slow")
@Isolated("stalls the log of every node")
final class DelayedRequestTest {
    private static final String LOG_WORKER_STARTS = "SegmentedRaftLogWorker.runWorker";

    private MockedPeersFixture node;
    private ModelEntry empty;
    private Leader leader;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        var neverElects = TestCluster.settings().withElectionTimeouts(Duration.ofMinutes(5), Duration.ofMinutes(10));
        node = new MockedPeersFixture(directory, neverElects, 0);
        empty = node.mocks().emptyLog();
        leader = elect(empty);
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void duplicateAppendDoesNotUndoLaterMembershipChange() throws IOException {
        leader.write();
        var duplicate = leader.entriesAfter(empty);
        var change = leader.changeMembers();
        send(leader.entriesAfter(empty));

        var reply = node.requests().append(GRPC, duplicate);

        assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
        assertThat(reply.getIsHearbeat()).isFalse();
        assertThat(reply.getMatchIndex()).isZero();
        assertThat(reply.getNextIndex()).isOne();
        assertThat(node.raft().membership().members()).isEqualTo(change.members());
    }

    @Test
    void membershipChangeThatReplacesOtherEntriesTakesEffect() throws IOException {
        var common = leader.write();
        leader.write();
        send(leader.entriesAfter(empty));
        var successor = elect(common);
        var change = successor.changeMembers();
        successor.commit();

        send(successor.entriesAfter(empty));

        assertThat(node.raft().membership().members()).isEqualTo(change.members());
        await().atMost(TestCluster.PATIENCE).until(() -> node.applied().equals(change.position()));
    }

    @Test
    void delayedSnapshotNoticeDoesNotUndoLaterMembershipChange() throws IOException {
        var earlier = leader.changeMembers();
        var later = leader.changeMembers();
        send(leader.entriesAfter(empty));

        node.requests().notifySnapshot(leader.member(), leader.term(), 0, earlier);

        assertThat(node.raft().membership().members()).isEqualTo(later.members());
    }

    @Test
    void snapshotNoticeFromDeposedLeaderDoesNotChangeMembers() throws IOException {
        var lostChange = leader.changeMembers();
        send(elect(empty).heartbeat(null));

        var reply = node.requests().notifySnapshot(leader.member(), leader.term(), 0, lostChange);

        assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.NOT_LEADER);
        assertThat(node.raft().membership().members()).isEqualTo(empty.members());
    }

    @Test
    void snapshotNoticeFromLeaderReplacesUncommittedMembershipChange() throws IOException {
        leader.write();
        leader.changeMembers();
        send(leader.entriesAfter(empty));
        var successor = elect(empty);
        var change = successor.changeMembers();

        node.requests().notifySnapshot(successor.member(), successor.term(), 0, change);

        assertThat(node.raft().membership().members()).isEqualTo(change.members());
    }

    @Test
    void heartbeatOvertakingFirstEntriesCommitsNothing() throws IOException {
        leader.write();
        send(leader.entriesAfter(empty));
        var successor = elect(empty);
        var committed = successor.write();
        successor.commit();

        send(successor.heartbeat(null));

        assertThat(node.raft().status().committedIndex()).isNegative();
        send(successor.entriesAfter(empty));
        assertThat(node.endRound().log()).isSameAs(committed);
    }

    @Test
    void duplicateTruncatingAppendIsNotAcknowledgedBeforeFlush() throws Exception {
        leader.write();
        leader.write();
        send(leader.entriesAfter(empty));
        var successor = elect(empty);
        successor.write();
        var append = successor.entriesAfter(empty);
        var diskResumes = new CountDownLatch(1);
        var senders = Executors.newCachedThreadPool();
        try {
            restartWithStalledDisk(diskResumes);

            var replies = List.of(
                    senders.submit(() -> node.requests().append(LINK, append)),
                    senders.submit(() -> node.requests().append(LINK, append)));

            await().during(Duration.ofMillis(500)).until(() -> replies.stream().noneMatch(Future::isDone));
            diskResumes.countDown();
            for (var reply : replies) {
                assertThat(reply.get().getResult()).isEqualTo(AppendResult.SUCCESS);
            }
        } finally {
            diskResumes.countDown();
            CodeInjectionForTesting.remove(LOG_WORKER_STARTS);
            senders.shutdownNow();
        }
    }

    private void restartWithStalledDisk(CountDownLatch diskResumes) throws IOException {
        node.raft().close();
        CodeInjectionForTesting.put(LOG_WORKER_STARTS, (local, remote, arguments) -> {
            TestCluster.awaitLatch(diskResumes);
            return true;
        });
        node.reopen();
    }

    private Leader elect(ModelEntry log) {
        return node.mocks().elect(node.mocks().peers().get(0), 0, log);
    }

    private void send(Append append) throws IOException {
        assertThat(node.requests().append(LINK, append).getResult()).isEqualTo(AppendResult.SUCCESS);
    }
}
