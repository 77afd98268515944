/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.BacklogFullException;
import io.quorummq.replication.leadership.RecordedLogOutcomes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests adding, replacing and removing nodes while the Raft group is running. */
@Tag("slow")
final class MembershipTest {
    @TempDir
    Path directory;

    @Test
    void singleNodeGrowsToThreeAndSurvivesLossOfFirstNode() throws Exception {
        try (var cluster = new TestCluster(directory, 1, TestCluster.settings()).form()) {
            var first = cluster.leader();
            var acks = new RecordedLogOutcomes();
            acks.appendAll(first.leadership().orElseThrow().log(), 0, 500);

            cluster.changeMembers(cluster.joining("n2", null), null);
            acks.appendAll(first.leadership().orElseThrow().log(), 500, 500);
            cluster.changeMembers(cluster.joining("n3", null), null);
            acks.appendAll(first.leadership().orElseThrow().log(), 1_000, 500);
            first.leadership().orElseThrow().log().barrier().get(30, TimeUnit.SECONDS);

            assertThat(first.raft.membership().members())
                    .containsExactlyElementsOf(
                            cluster.nodes.stream().map(node -> node.member).toList());
            assertThat(first.raft.membership().changing()).isFalse();
            first.raft.close();
            var next = cluster.leaderOtherThan(first);
            assertThat(next.state.numbers())
                    .isEqualTo(LongStream.range(0, 1_500).boxed().toList());
            assertThat(next.raft.membership().members()).contains(first.member);
            assertThat(cluster.nodes).allSatisfy(node -> assertThat(node.halts).isEmpty());
        }
    }

    @Test
    void stepAfterAChangeCanWaitForACommit() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var leader = cluster.leader();
            var log = leader.leadership().orElseThrow().log();
            var now = leader.raft.membership().members();
            var removed = cluster.othersThan(leader).getFirst().member;
            var next = now.stream().filter(member -> !member.equals(removed)).toList();

            var written = leader.raft
                    .membership()
                    .change(now, next)
                    .thenRun(() -> assertThatNoException().isThrownBy(() -> {
                        new RecordedLogOutcomes().appendAll(log, 0, 1);
                        log.barrier().get(30, TimeUnit.SECONDS);
                    }));

            assertThat(written).succeedsWithin(TestCluster.PATIENCE);
        }
    }

    @Test
    void unadmittedNodeNeitherVotesNorCampaignsEvenAfterRestart() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var leader = cluster.leader();
            var outsider = cluster.joining("n4", null);
            outsider.raft.close();
            outsider.raft.open(RaftMember.StartupMode.RESTART);
            var term = leader.leadership().orElseThrow().term();

            await().during(Duration.ofSeconds(3))
                    .atMost(TestCluster.PATIENCE)
                    .until(() -> outsider.raft.status().term() == 0
                            && !outsider.raft.status().leads());

            assertThat(outsider.raft.part()).isEqualTo(RaftMember.Participation.JOINING);
            assertThat(outsider.raft.status().leader()).isNull();
            assertThat(leader.leadership().orElseThrow().term()).isEqualTo(term);
        }
    }

    @Test
    void replacesDeadNodeUnderSameLabelWhileWriting() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var leader = cluster.leader();
            var dead = cluster.othersThan(leader).get(0);
            dead.raft.close();
            var acks = new RecordedLogOutcomes();
            var log = leader.leadership().orElseThrow().log();
            var writer = new Thread(() -> {
                try {
                    acks.append(log, 0, 3_000);
                } catch (BacklogFullException e) {
                    throw new IllegalStateException(e);
                }
            });
            writer.start();

            var fresh = cluster.joining(dead.member.label(), null);
            cluster.changeMembers(fresh, dead);
            writer.join();
            log.barrier().get(30, TimeUnit.SECONDS);

            assertThat(leader.raft.membership().members()).contains(fresh.member);
            assertThat(leader.raft.membership().members()).hasSize(3).doesNotContain(dead.member);
            await().atMost(TestCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(fresh.state.numbers())
                            .isEqualTo(LongStream.range(0, 3_000).boxed().toList()));
            assertThat(fresh.raft.part()).isEqualTo(RaftMember.Participation.MEMBER);
            assertThat(acks.failed).isEmpty();

            fresh.raft.close();
            fresh.raft.open(RaftMember.StartupMode.RESTART);
            await().atMost(TestCluster.PATIENCE).until(() -> fresh.raft.status().leader() != null);
            assertThat(fresh.raft.part()).isEqualTo(RaftMember.Participation.MEMBER);
            assertThat(fresh.halts).isEmpty();
        }
    }

    @Test
    void nodeReplacedWhileOfflineClosesItselfOnReturn() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var leader = cluster.leader();
            var away = cluster.othersThan(leader).get(0);
            away.raft.close();
            cluster.changeMembers(cluster.joining(away.member.label(), null), away);

            away.raft.open(RaftMember.StartupMode.RESTART);

            await().atMost(TestCluster.PATIENCE).until(() -> away.raft.part() == RaftMember.Participation.REMOVED);
            assertThat(away.halts).isEmpty();
            assertThat(leader.leadership()).isPresent();
        }
    }

    @Test
    void removedRunningNodeClosesItselfAndOthersContinue() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var leader = cluster.leader();
            var removed = cluster.othersThan(leader).get(1);

            cluster.changeMembers(null, removed);

            await().atMost(TestCluster.PATIENCE).until(() -> removed.raft.part() == RaftMember.Participation.REMOVED);
            assertThat(removed.halts).isEmpty();
            var acks = new RecordedLogOutcomes();
            acks.appendAll(leader.leadership().orElseThrow().log(), 0, 10);
            leader.leadership().orElseThrow().log().barrier().get(30, TimeUnit.SECONDS);
            assertThat(leader.raft.membership().members()).hasSize(2);
        }
    }

    @Test
    void leaderCanBeRemovedOnlyAfterLeadershipTransfer() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var old = cluster.leader();
            var members = old.raft.membership().members();
            var others = members.stream()
                    .filter(member -> !member.equals(old.member))
                    .toList();
            assertThatThrownBy(
                            () -> old.raft.membership().change(members, others).get(30, TimeUnit.SECONDS))
                    .hasMessageContaining("transfer leadership first");

            old.raft
                    .leaderRole()
                    .transferLeadership(others.get(0).id(), Duration.ofSeconds(10))
                    .get(30, TimeUnit.SECONDS);
            cluster.leaderOtherThan(old);
            cluster.changeMembers(null, old);

            await().atMost(TestCluster.PATIENCE).until(() -> old.raft.part() == RaftMember.Participation.REMOVED);
            assertThat(cluster.leader().raft.membership().members()).isEqualTo(others);
            assertThat(cluster.nodes).allSatisfy(node -> assertThat(node.halts).isEmpty());
        }
    }

    @Test
    void membershipSurvivesLogPurgeAndRestart() throws Exception {
        try (var cluster = new TestCluster(directory, 1, TestCluster.settings()).form()) {
            var first = cluster.leader();
            var second = cluster.joining("n2", null);
            cluster.changeMembers(second, null);
            var log = first.leadership().orElseThrow().log();
            for (var i = 0; i < 40; i++) {
                new RecordedLogOutcomes().appendAll(log, i * 1_000L, 1_000);
                log.barrier().get(30, TimeUnit.SECONDS);
            }
            cluster.nodes.forEach(node -> node.raft.checkpointSoon());
            for (var node : cluster.nodes) {
                await().atMost(TestCluster.PATIENCE).until(() -> !hasFirstSegment(node.log()));
            }

            cluster.closeAll();
            for (var node : cluster.nodes) {
                node.raft.open(RaftMember.StartupMode.RESTART);
            }
            cluster.leader();

            assertThat(cluster.nodes)
                    .allSatisfy(node ->
                            assertThat(node.raft.membership().members()).containsExactly(first.member, second.member));
        }
    }

    private static boolean hasFirstSegment(Path log) throws IOException {
        try (var files = Files.newDirectoryStream(log, "log_{0-*,inprogress_0}")) {
            return files.iterator().hasNext();
        }
    }

    @Test
    void admitsNodeThatRestartsDuringAdmission() throws Exception {
        try (var cluster = new TestCluster(directory, 1, TestCluster.settings()).form()) {
            var first = cluster.leader();
            new RecordedLogOutcomes().appendAll(first.leadership().orElseThrow().log(), 0, 100);
            var second = cluster.joining("n2", null);
            second.raft.close();
            var now = first.raft.membership().members();

            var change = first.raft.membership().change(now, List.of(first.member, second.member));
            second.raft.open(RaftMember.StartupMode.RESTART);
            change.get(30, TimeUnit.SECONDS);

            await().atMost(TestCluster.PATIENCE).until(() -> second.raft.part() == RaftMember.Participation.MEMBER);
            await().atMost(TestCluster.PATIENCE)
                    .until(() -> second.state.numbers().size() == 100);
            assertThat(second.halts).isEmpty();
        }
    }

    @Test
    void joiningNodeKeepsWaitingWhenLeaderDiesDuringAdmission() throws Exception {
        try (var cluster = new TestCluster(directory, 1, TestCluster.settings())) {
            var waiting = cluster.joining("n2", null);
            var before = waiting.raft.membership();
            // Simulate a leader that considers the node caught up and dies before it sends the configuration.
            server(waiting)
                    .appendEntries(AppendEntriesRequestProto.newBuilder()
                            .setServerRequest(RaftRpcRequestProto.newBuilder()
                                    .setRequestorId(RaftPeerConverter.peerId(UUID.randomUUID())
                                            .toByteString())
                                    .setReplyId(RaftPeerConverter.peerId(waiting.member.id())
                                            .toByteString())
                                    .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                                            RaftGroupId.valueOf(waiting.shard.groupId())))
                                    .setCallId(1))
                            .setLeaderTerm(7)
                            .setLeaderCommit(-1)
                            .setInitializing(false)
                            .build());

            await().atMost(TestCluster.PATIENCE)
                    .until(() -> waiting.raft.isOpen() && waiting.raft.membership() != before);

            assertThat(waiting.raft.part()).isEqualTo(RaftMember.Participation.JOINING);
            assertThat(waiting.raft.status().term()).isEqualTo(7);
            assertThat(waiting.halts).isEmpty();
        }
    }

    private static RaftServerProtocol server(TestCluster.Node node) throws ReflectiveOperationException {
        var standing = RaftMember.class.getDeclaredField("standing");
        standing.setAccessible(true);
        var running = ((MemberState) standing.get(node.raft)).running().orElseThrow();
        var division = RunningMember.class.getDeclaredField("division");
        division.setAccessible(true);
        return (RaftServerProtocol) division.get(running);
    }

    @Test
    void rejectsJoiningWithDirectoryOfInitialMember() throws Exception {
        try (var cluster = new TestCluster(directory, 2, TestCluster.settings())) {
            var member = cluster.nodes.get(0);
            member.raft.open(RaftMember.StartupMode.FIRST_START);
            member.raft.close();
            assertThatThrownBy(() -> member.raft.open(RaftMember.StartupMode.JOINING))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("a new node must start with an empty directory");

            member.raft.open(RaftMember.StartupMode.FIRST_START);
            assertThat(member.raft.part()).isEqualTo(RaftMember.Participation.MEMBER);
        }
    }

    @Test
    void rejectsStaleOrInvalidMembershipChange() throws Exception {
        try (var cluster = new TestCluster(directory, 1, TestCluster.singleNodeSettings()).form()) {
            var leader = cluster.leader();
            var now = leader.raft.membership().members();
            var stranger = new Member(UUID.randomUUID(), "n9", "127.0.0.1", 9);
            var sameLabel = new Member(UUID.randomUUID(), "n1", "127.0.0.1", 9);
            var moved = new Member(leader.member.id(), "n1", "127.0.0.1", 9);

            assertRefused(leader, List.of(now.get(0), stranger), now, "has changed in the meantime");
            assertRefused(leader, now, List.of(now.get(0), sameLabel), "same uuid, label or address");
            assertRefused(leader, now, List.of(moved), "only with a new uuid");
            assertThat(leader.raft.membership().members()).isEqualTo(now);
        }
    }

    @Test
    void abandonsAdmissionOfUnresponsiveMemberWhileEntriesAreCommitted() throws Exception {
        // Ratis notices the silence by itself only after an election timeout without a commit.
        var settings = TestRaftSettings.withNewMemberSilence(
                TestCluster.settings().withElectionTimeouts(Duration.ofSeconds(1), Duration.ofSeconds(2)),
                Duration.ZERO);
        try (var cluster = new TestCluster(directory, 1, settings).form()) {
            var leader = cluster.leader();
            var silent = cluster.joining("n2", null);
            silent.raft.close();

            var log = leader.leadership().orElseThrow().log();
            var acks = new RecordedLogOutcomes();
            var next = new AtomicLong();

            var change = leader.raft.membership().change(List.of(leader.member), List.of(leader.member, silent.member));
            await().atMost(TestCluster.PATIENCE).until(() -> {
                acks.appendAll(log, next.getAndIncrement(), 1);
                return change.isDone();
            });

            assertThatThrownBy(change::join).hasMessageContaining("does not respond");
            log.barrier().get(30, TimeUnit.SECONDS);
            assertThat(acks.failed).isEmpty();
            assertThat(leader.raft.membership().members()).containsExactly(leader.member);
        }
    }

    @Test
    void rejectsUnreadableConfigurationAtStartup() throws Exception {
        try (var cluster = new TestCluster(directory, 1, TestCluster.singleNodeSettings()).form()) {
            var node = cluster.leader();
            node.raft.close();
            Files.delete(node.log().resolve("raft-meta.conf.kept"));
            Files.write(node.log().resolve("raft-meta.conf"), new byte[] {1, 2, 3});

            assertThatThrownBy(() -> node.raft.open(RaftMember.StartupMode.RESTART))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("raft-meta.conf");
        }
    }

    /** Simulates a full disk, on which Ratis empties its file, closes the group and tells nobody why. */
    @Test
    void failedWriteOfConfigurationIsReportedAsFullDiskAndNodeReturns() throws Exception {
        try (var cluster = new TestCluster(directory, 1, TestCluster.singleNodeSettings()).form()) {
            var node = cluster.leader();
            Files.write(node.log().resolve("raft-meta.conf"), new byte[0]);
            var obstacle = Files.createDirectory(node.log().resolve("raft-meta.conf.tmp"));
            var members = List.of(node.member, cluster.joining("n2", null).member);

            var _ = node.raft.membership().change(List.of(node.member), members);

            await().atMost(TestCluster.PATIENCE).until(() -> !node.halts.isEmpty());
            assertThat(node.haltCauses.getFirst()).hasMessageContaining("No space left on device");
            node.raft.close();
            Files.delete(obstacle);
            node.raft.open(RaftMember.StartupMode.RESTART);
            assertThat(cluster.leader().raft.membership().members()).isEqualTo(members);
        }
    }

    /** Simulates a full disk before or during the first election: Ratis leaves one of its files of members empty. */
    @ParameterizedTest
    @ValueSource(strings = {"raft-meta.bootstrap", "raft-meta.conf"})
    void startsAfterFailedFirstWriteOfMembers(String file) throws Exception {
        try (var cluster = new TestCluster(directory, 1, TestCluster.singleNodeSettings()).form()) {
            var node = cluster.leader();
            node.raft.close();
            Files.delete(node.log().resolve("raft-meta.conf.kept"));
            Files.delete(node.log().resolve("raft-meta.conf"));
            Files.write(node.log().resolve(file), new byte[0]);

            node.raft.open(RaftMember.StartupMode.RESTART);

            assertThat(node.raft.membership().members()).containsExactly(node.member);
        }
    }

    private static void assertRefused(TestCluster.Node leader, List<Member> now, List<Member> next, String why) {
        assertThatThrownBy(() -> leader.raft.membership().change(now, next).get(30, TimeUnit.SECONDS))
                .hasMessageContaining(why);
    }
}
