/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.consensus.TestCluster.Node;
import io.quorummq.replication.leadership.FencedException;
import io.quorummq.replication.leadership.RecordedLogOutcomes;
import io.quorummq.replication.state.MemoryState;
import io.quorummq.replication.state.MemoryState.Mark;
import io.quorummq.replication.state.ReplicatedState.Outcome;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the scenarios that could leave a hole or a stale write in the files:
 *
 * <ol>
 *   <li>An entry that is delayed in a slow thread of this process enters the log after the node has lost and
 *       regained leadership.
 *   <li>Ratis rejects one entry and accepts the next.
 *   <li>A leader that is partitioned from the others keeps writing while they elect a new one.
 *   <li>The new leader overwrites an entry of the old leader at the same index.
 *   <li>An entry whose reply was lost is committed under the next leader.
 * </ol>
 */
@Tag("slow")
final class FencingTest {
    @TempDir
    Path directory;

    @Test
    void allReplicasDropEntryOfEarlierTerm() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var acks = new RecordedLogOutcomes();
            var leader = cluster.leader();
            var leadership = leader.leadership().orElseThrow();
            var before = leadership.term() - 1;

            var stale = leader.raft.submit(MemoryState.entry(before, 1, 666)).get(30, TimeUnit.SECONDS);
            acks.append(leadership.log(), 1, 1);
            leadership.log().barrier().get(30, TimeUnit.SECONDS);

            assertThat(stale).isEqualTo(Outcome.DROPPED);
            for (var node : cluster.nodes) {
                await().atMost(TestCluster.PATIENCE).untilAsserted(() -> {
                    assertThat(node.state.numbers()).containsExactly(1L);
                    assertThat(node.state.dropped()).containsExactly(new Mark(before, 1));
                });
            }
        }
    }

    @Test
    void sequenceGapDropsRestOfTermAndLeaderStepsDown() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var acks = new RecordedLogOutcomes();
            var leader = cluster.leader();
            var leadership = leader.leadership().orElseThrow();

            // Simulate that sequence number 1 was rejected and 2 was accepted.
            var afterGap = leader.raft
                    .submit(MemoryState.entry(leadership.term(), 2, 666))
                    .get(30, TimeUnit.SECONDS);
            acks.append(leadership.log(), 1, 1);

            assertThat(afterGap).isEqualTo(Outcome.DROPPED);
            await().atMost(TestCluster.PATIENCE).until(() -> acks.failed.size() == 1);
            assertThat(leadership.log().isFenced()).isTrue();
            assertThat(acks.committed).isEmpty();
            var next = newLeader(cluster, leadership.term());
            assertThat(leader.handler.events)
                    .containsSubsequence("lead " + leadership.term(), "lose " + leadership.term());
            acks.append(next.leadership().orElseThrow().log(), 2, 1);
            await().atMost(TestCluster.PATIENCE).until(() -> acks.committed.contains(2L));
            for (var node : cluster.nodes) {
                await().atMost(TestCluster.PATIENCE).untilAsserted(() -> {
                    assertThat(node.state.numbers()).containsExactly(2L);
                    assertThat(node.state.dropped())
                            .containsExactly(new Mark(leadership.term(), 2), new Mark(leadership.term(), 1));
                });
            }
        }
    }

    @Test
    void partitionedLeaderAcknowledgesNothingAndIsFenced() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var oldAcks = new RecordedLogOutcomes();
            var newAcks = new RecordedLogOutcomes();
            var old = cluster.leader();
            var leadership = old.leadership().orElseThrow();
            oldAcks.append(leadership.log(), 0, 100);
            leadership.log().barrier().get(30, TimeUnit.SECONDS);

            cluster.isolate(old);
            oldAcks.append(leadership.log(), 1_000, 100);
            var next = cluster.leaderOtherThan(old);
            newAcks.append(next.leadership().orElseThrow().log(), 2_000, 100);
            next.leadership().orElseThrow().log().barrier().get(30, TimeUnit.SECONDS);
            await().atMost(TestCluster.PATIENCE).until(() -> oldAcks.failed.size() == 100);
            assertThat(oldAcks.committed).hasSize(100);
            assertThat(leadership.log().isFenced()).isTrue();
            cluster.heal();

            var acknowledged = new HashSet<>(oldAcks.committed);
            acknowledged.addAll(newAcks.committed);
            for (var node : cluster.nodes) {
                await().atMost(TestCluster.PATIENCE)
                        .untilAsserted(() -> assertThat(node.state.numbers())
                                .isEqualTo(next.state.numbers())
                                .containsAll(acknowledged));
            }
            assertThat(newAcks.committed).hasSize(100);
        }
    }

    @Test
    void writesInFlightAtLeaderDeathAreAppliedAtMostOnce() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var acks = new RecordedLogOutcomes();
            var old = cluster.leader();
            var log = old.leadership().orElseThrow().log();
            acks.append(log, 0, 20_000);
            await().atMost(TestCluster.PATIENCE).until(() -> !acks.committed.isEmpty());

            old.raft.close();
            var next = cluster.leaderOtherThan(old);

            await().atMost(TestCluster.PATIENCE).until(() -> acks.failed.size() + acks.committed.size() == 20_000);
            assertThat(next.state.numbers()).isSorted().doesNotHaveDuplicates();
            assertThat(next.state.numbers().subList(0, acks.committed.size())).isEqualTo(acks.committedSoFar());
        }
    }

    @Test
    void fencedLogRejectsAppendsAndFailsBarrier() throws Exception {
        try (var cluster = new TestCluster(directory, 1, TestCluster.singleNodeSettings()).form()) {
            var acks = new RecordedLogOutcomes();
            var leadership = cluster.leader().leadership().orElseThrow();

            leadership.log().fence("as a test");

            assertThatThrownBy(() -> leadership.log().append(MemoryState.number(1), acks.of(1)))
                    .isInstanceOf(FencedException.class)
                    .hasMessageContaining("as a test");
            assertThatThrownBy(() -> leadership.log().barrier().get(30, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasRootCauseInstanceOf(FencedException.class);
            assertThat(newLeader(cluster, leadership.term()).handler.events)
                    .startsWith(List.of("lead " + leadership.term(), "lose " + leadership.term())
                            .toArray(String[]::new));
        }
    }

    private static Node newLeader(TestCluster cluster, long afterTerm) {
        return await().atMost(TestCluster.PATIENCE)
                .until(
                        cluster::leader,
                        node -> node.leadership().stream().anyMatch(leadership -> leadership.term() > afterTerm));
    }
}
