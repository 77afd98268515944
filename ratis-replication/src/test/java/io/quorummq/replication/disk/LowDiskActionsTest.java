/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.replication.consensus.TestCluster;
import io.quorummq.replication.leadership.RecordedLogOutcomes;
import io.quorummq.replication.snapshot.DiskSpace;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a leader whose disk fills up and then has free space again. */
@Tag("slow")
final class LowDiskActionsTest {
    @TempDir
    Path directory;

    private final AtomicLong free = new AtomicLong(10_000);
    private final List<Optional<String>> refusals = new ArrayList<>();

    @Test
    void leaderWithFullDiskStepsDownAndRejoinsWhenSpaceIsFreed() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var full = cluster.leader();
            var guard = guard(full);
            free.set(500);
            guard.tick();
            assertThat(refusals).hasSize(1);
            assertThat(full.leadership()).isPresent();

            free.set(50);
            guard.tick();

            assertThat(full.raft.part()).isEqualTo(RaftMember.Participation.CLOSED);
            var next = cluster.leaderOtherThan(full);
            assertThat(full.raft.isNeeded()).isFalse();
            var acks = new RecordedLogOutcomes();
            acks.appendAll(next.leadership().orElseThrow().log(), 0, 100);
            next.leadership().orElseThrow().log().barrier().get(30, TimeUnit.SECONDS);

            free.set(5_000);
            guard.tick();

            assertThat(full.raft.part()).isEqualTo(RaftMember.Participation.MEMBER);
            assertThat(refusals).hasSize(3).last().isEqualTo(Optional.empty());
            await().atMost(TestCluster.PATIENCE)
                    .until(() -> full.state.numbers().size() == 100);
            assertThat(full.halts).isEmpty();
        }
    }

    @Test
    void singleNodeRemainsLeaderUntilItMustClose() throws Exception {
        try (var cluster = new TestCluster(directory, 1, TestCluster.singleNodeSettings()).form()) {
            var node = cluster.leader();
            var term = node.leadership().orElseThrow().term();
            var guard = guard(node);
            free.set(200);
            guard.tick();
            assertThat(node.leadership().orElseThrow().term()).isEqualTo(term);

            free.set(50);
            guard.tick();
            assertThat(node.raft.isOpen()).isFalse();
            assertThat(node.raft.isNeeded()).isTrue();
            free.set(5_000);
            guard.tick();

            assertThat(cluster.leader()).isSameAs(node);
            assertThat(node.halts).isEmpty();
        }
    }

    @Test
    void leaderMakesWayForARoomyMajorityAndKnowsWhenThereIsNone() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var full = cluster.leader();
            cluster.nodes.forEach(node -> node.freeBytes = 2 * TestCluster.MIN_FREE_BYTES);
            full.freeBytes = TestCluster.MIN_FREE_BYTES / 2 - 1;

            var next = cluster.leaderOtherThan(full);
            var third = cluster.othersThan(next).stream()
                    .filter(node -> node != full)
                    .findAny()
                    .orElseThrow();
            third.freeBytes = TestCluster.MIN_FREE_BYTES;
            await().atMost(TestCluster.PATIENCE)
                    .until(() -> cluster.leader().raft.isMajorityFull());

            third.freeBytes = TestCluster.MIN_FREE_BYTES + 1;
            await().atMost(TestCluster.PATIENCE)
                    .until(() -> !cluster.leader().raft.isMajorityFull());
        }
    }

    @Test
    void leaderThatRejectsProducersMakesWayForAMajorityWithPlentyOfRoom() throws Exception {
        try (var cluster = new TestCluster(directory, 3, TestCluster.settings()).form()) {
            var low = cluster.leader();
            cluster.nodes.forEach(node -> node.freeBytes = 3 * TestCluster.MIN_FREE_BYTES);
            low.freeBytes = TestCluster.MIN_FREE_BYTES - 1;

            assertThat(cluster.leaderOtherThan(low)).isNotSameAs(low);
        }
    }

    private DiskGuard guard(TestCluster.Node node) {
        return new DiskGuard(
                new DiskSpace(free::get, 800),
                new ReserveFile(directory.resolve("reserve")),
                new LowDiskActions(node.raft, refusals::add),
                System::nanoTime);
    }
}
