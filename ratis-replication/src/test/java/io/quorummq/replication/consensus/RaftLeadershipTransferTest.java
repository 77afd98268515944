/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.leadership.Leadership;
import io.quorummq.replication.leadership.RecordedLogOutcomes;
import io.quorummq.replication.leadership.RecordingLeadershipHandler;
import io.quorummq.replication.state.MemoryState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests forced leadership transfers against real Ratis. The event orders that could break a transfer are tested in
 * {@code LeaderRoleTest}.
 */
@Tag("slow")
final class RaftLeadershipTransferTest {
    @TempDir
    Path directory;

    @Test
    void successorBecomesLeaderWithAllWritesMadeWhileStopping() throws Exception {
        var writingWhileStopping = new RecordingLeadershipHandler() {
            @Override
            public void prepareToStepDown(Leadership leadership) throws Exception {
                super.prepareToStepDown(leadership);
                leadership.log().append(MemoryState.number(2), new RecordedLogOutcomes().of(2));
            }
        };
        try (var cluster = new TestCluster(
                directory,
                3,
                TestCluster.settings(),
                Map.of(0, writingWhileStopping, 1, writingWhileStopping, 2, writingWhileStopping))) {
            var old = cluster.form().leader();
            var leadership = old.leadership().orElseThrow();
            var successor = cluster.othersThan(old).get(1);
            leadership.log().append(MemoryState.number(1), new RecordedLogOutcomes().of(1));

            old.raft
                    .leaderRole()
                    .transferLeadership(successor.member.id(), Duration.ofSeconds(5))
                    .get(20, TimeUnit.SECONDS);

            assertThat(cluster.leaderOtherThan(old)).isSameAs(successor);
            assertThat(successor.state.numbers()).containsExactly(1L, 2L);
            assertThat(leadership.log().isFenced()).isTrue();
            assertThat(old.halts).isEmpty();
        }
    }

    @Test
    void transferToDeadMemberEndsInNewTerm() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var old = cluster.leader();
            var leadership = old.leadership().orElseThrow();
            var dead = cluster.othersThan(old).get(0);
            dead.raft.close();
            var acks = new RecordedLogOutcomes();
            acks.append(leadership.log(), 1, 1);
            leadership.log().barrier().get(20, TimeUnit.SECONDS);

            assertThatThrownBy(() -> old.raft
                            .leaderRole()
                            .transferLeadership(dead.member.id(), Duration.ofSeconds(1))
                            .get(20, TimeUnit.SECONDS))
                    .hasMessageContaining("Failed to transfer leadership");

            await().atMost(TestCluster.PATIENCE)
                    .until(() -> cluster.nodes.stream()
                            .flatMap(node -> node.leadership().stream())
                            .anyMatch(next -> next.term() > leadership.term()));
            assertThat(old.handler.events.stream().filter(event -> event.equals("lead " + leadership.term())))
                    .hasSize(1);
            acks.append(cluster.leader().leadership().orElseThrow().log(), 2, 1);
            await().atMost(TestCluster.PATIENCE).until(() -> acks.committed.contains(2L));
        }
    }

    @Test
    void nodeThatCannotServePassesLeadershipOn() throws Exception {
        var unable = new RecordingLeadershipHandler() {
            @Override
            public void becomeLeader(Leadership leadership) throws Exception {
                super.becomeLeader(leadership);
                throw new IllegalStateException("the journal does not load");
            }
        };
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings(), Map.of(0, unable, 1, unable)).form()) {
            var able = cluster.leader();

            assertThat(able).isSameAs(cluster.nodes.get(2));
            assertThat(unable.leaderships)
                    .allMatch(leadership -> leadership.log().isFenced());
            assertThat(unable.events).doesNotHaveDuplicates();
        }
    }

    @Test
    void stoppingNodeIsNotReelected() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var stopping = cluster.leader();

            stopping.raft.retire().get(40, TimeUnit.SECONDS);
            var next = cluster.leaderOtherThan(stopping);
            cluster.isolate(next);
            var third = cluster.nodes.stream()
                    .filter(node -> node != stopping && node != next)
                    .findFirst()
                    .orElseThrow();

            // The stopping node still votes, but does not start an election.
            await().atMost(TestCluster.PATIENCE).until(() -> third.leadership().isPresent());
            assertThat(stopping.handler.events).hasSize(2).last().asString().startsWith("hand over ");
        }
    }

    @Test
    void stoppingSingleNodeHoldsNoElection() throws Exception {
        try (var cluster = new TestCluster(directory, 1, TestCluster.singleNodeSettings()).form()) {
            var node = cluster.leader();
            var term = node.leadership().orElseThrow().term();

            node.raft.retire().get(20, TimeUnit.SECONDS);
            node.raft.close();

            assertThat(node.handler.events).containsExactly("lead " + term, "hand over " + term);
        }
    }

    @Test
    void singleNodeIsReelectedInNewTermAfterResigning() throws Exception {
        try (var cluster = new TestCluster(directory, 1, TestCluster.singleNodeSettings()).form()) {
            var node = cluster.leader();
            var term = node.leadership().orElseThrow().term();

            node.raft.leaderRole().resign().get(20, TimeUnit.SECONDS);

            await().atMost(TestCluster.PATIENCE)
                    .until(() -> node.leadership()
                            .filter(leadership -> leadership.term() > term)
                            .isPresent());
            assertThat(node.handler.events).startsWith("lead " + term, "hand over " + term);
        }
    }
}
