/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static io.quorummq.replication.consensus.PeerRequests.Transport.LINK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.consensus.MockPeers.Leader;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts a node whose stored configuration differs from the log entry at the same index. */
@Tag("slow")
@LongGroup.Replication
final class ConfigurationConflictTest {
    @TempDir
    Path directory;

    private MockedPeersFixture node;
    private Leader first;
    private ModelEntry common;

    @BeforeEach
    void open() throws IOException {
        var neverElects = TestCluster.settings().withElectionTimeouts(Duration.ofMinutes(5), Duration.ofMinutes(10));
        node = new MockedPeersFixture(directory, neverElects, 0);
        first = elect(node.mocks().emptyLog());
        common = first.write();
        send(first, node.mocks().emptyLog());
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void noticeConflictsWithConfigurationInLog() throws IOException {
        first.changeMembers();
        send(first, common);
        var second = elect(common);
        notice(second, second.changeMembers());
        second.commit();

        assertRestartsWith(first.log());

        send(second, common);
        assertRestartsWith(second.log());
    }

    @Test
    void dataEntryReplacesConfigurationOfNotice() throws IOException {
        notice(first, first.changeMembers());
        var second = elect(common);
        second.write();
        send(second, common);

        assertRestartsWith(second.log());
    }

    @Test
    void otherConfigurationReplacesConfigurationOfNotice() throws IOException {
        notice(first, first.changeMembers());
        var second = elect(common);
        second.changeMembers();
        send(second, common);

        assertRestartsWith(second.log());
    }

    @Test
    void transferredConfigurationConflictsWithLog() throws IOException {
        first.changeMembers();
        send(first, common);
        node.raft().close();

        node.installSnapshot(common, elect(common).changeMembers());

        assertRestartsWith(first.log());
    }

    @Test
    void repairIsRepeatedAfterCrashBetweenItsTwoFiles() throws IOException {
        first.changeMembers();
        send(first, common);
        var second = elect(common);
        notice(second, second.changeMembers());
        node.raft().close();

        Files.delete(current().resolve("raft-meta.conf.kept"));

        assertRestartsWith(first.log());
    }

    @Test
    void configurationAheadOfLogIsKept() throws IOException {
        var change = first.changeMembers();
        notice(first, change);

        node.raft().close();
        node.reopen();

        assertThat(node.raft().membership().members()).isEqualTo(change.members());
    }

    /** The files must be right without the log, which may be purged before the next start. */
    @Test
    void committedDataEntryDiscardsConfigurationOfNotice() throws IOException {
        first.write();
        notice(first, first.changeMembers());
        var second = elect(common);
        var change = second.changeMembers();
        var last = second.write();
        second.commit();

        send(second, common);

        await().atMost(TestCluster.PATIENCE).until(() -> node.applied().equals(last.position()));
        assertThat(RaftConfigurationFiles.applied(current())).contains(change.members());
    }

    @Test
    void conflictIsRepairedAfterAppliedConfigurationWasPurged() throws IOException {
        first.changeMembers();
        var purged = first.changeMembers();
        send(first, common);
        var committed = commitAndPurge();
        first.changeMembers();
        send(first, committed);
        var second = elect(committed);
        notice(second, second.changeMembers());

        assertRestartsWith(first.log());
        assertThat(RaftConfigurationFiles.keptIndex(current())).isBetween(purged.index() + 1, committed.index());

        send(second, committed);
        assertRestartsWith(second.log());
    }

    @Test
    void configurationAheadOfPurgedLogSurvivesNextAppend() throws IOException {
        first.changeMembers();
        first.changeMembers();
        send(first, common);
        var committed = commitAndPurge();

        assertNoticeSurvivesRestartAndAppend(committed);
    }

    @Test
    void configurationAheadOfEmptyLogSurvivesNextAppend() throws IOException {
        first.changeMembers();
        var transferred = first.changeMembers();
        var snapshot = first.write();
        first.commit();
        node.raft().close();
        node.installSnapshot(snapshot, transferred);
        node.reopen();

        assertNoticeSurvivesRestartAndAppend(snapshot);
    }

    private void assertNoticeSurvivesRestartAndAppend(ModelEntry last) throws IOException {
        var next = first.write();
        var entries = first.entriesAfter(last);
        var change = first.changeMembers();
        assertThat(change.members()).isNotEqualTo(common.members());
        notice(first, change);

        node.raft().close();
        node.reopen();

        assertThat(node.requests().append(LINK, entries).getMatchIndex()).isEqualTo(next.index());
        assertThat(node.raft().membership().members()).isEqualTo(change.members());
    }

    @Test
    void transferredConfigurationAheadOfSnapshotSurvivesNextAppend() throws IOException {
        var snapshot = first.write();
        var next = first.write();
        first.commit();
        var entries = first.entriesAfter(snapshot);
        var change = first.changeMembers();
        node.raft().close();
        node.installSnapshot(snapshot, change);
        node.reopen();

        assertThat(node.requests().append(LINK, entries).getMatchIndex()).isEqualTo(next.index());

        assertThat(node.raft().membership().members()).isEqualTo(change.members());
    }

    /** The node has not seen the second leader's term, so Ratis accepts the notice. */
    @Test
    void noticeFromDeposedLeaderDoesNotOverrideTransferredConfiguration() throws IOException {
        first.write();
        var abandoned = first.changeMembers();
        var second = elect(common);
        var change = second.changeMembers();
        second.write();
        var snapshot = second.write();
        second.commit();
        node.raft().close();
        node.installSnapshot(snapshot, change);
        node.reopen();

        notice(first, abandoned);

        assertThat(node.raft().membership().members()).isEqualTo(change.members());
        assertThat(RaftConfigurationFiles.applied(current())).contains(change.members());
    }

    /** Commits enough entries to fill a log segment, purges it, and returns the last entry. */
    private ModelEntry commitAndPurge() throws IOException {
        for (var batch = 0; batch < 10; batch++) {
            var previous = first.log();
            IntStream.range(0, 200).forEach(unused -> first.write());
            first.commit();
            send(first, previous);
        }
        var committed = first.log();
        await().atMost(TestCluster.PATIENCE).until(() -> node.applied().equals(committed.position()));
        node.purgeLog();
        return committed;
    }

    private void assertRestartsWith(ModelEntry log) throws IOException {
        node.raft().close();
        node.reopen();
        assertThat(node.raft().membership().members()).isEqualTo(log.members());
        assertThat(node.endRound().log()).isSameAs(log);
    }

    private Path current() throws IOException {
        try (var files = Files.walk(directory)) {
            return files.filter(file -> file.endsWith("raft-meta"))
                    .findFirst()
                    .orElseThrow()
                    .getParent();
        }
    }

    private Leader elect(ModelEntry log) {
        return node.mocks().elect(node.mocks().peers().get(0), 0, log);
    }

    /** Sends the notice that every joining node receives, which starts no transfer. */
    private void notice(Leader leader, ModelEntry configuration) throws IOException {
        node.requests().notifySnapshot(leader.member(), leader.term(), 0, configuration);
    }

    private void send(Leader leader, ModelEntry previous) throws IOException {
        assertThat(node.requests().append(LINK, leader.entriesAfter(previous)).getResult())
                .isEqualTo(AppendResult.SUCCESS);
    }
}
