/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.leadership.RecordedLogOutcomes;
import io.quorummq.replication.peer.PeerTestCertificateAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class LaggingFollowerTest {
    @TempDir
    Path directory;

    private final RecordedLogOutcomes acks = new RecordedLogOutcomes();
    private long written;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void laggingFollowerSyncsRarelyAndCatchesUpWhenAnotherNodeFails(boolean isLeaderLost) throws Exception {
        var tls = new PeerTestCertificateAuthority().filesIn(directory.resolve("tls"));
        var settings = TestRaftSettings.withFollowerLag(TestCluster.settings(), Duration.ofMillis(200));
        try (var cluster = new TestCluster(
                        directory, 3, settings, Map.of(), node -> null, node -> isLeaderLost ? null : tls)
                .form()) {
            var leader = cluster.leader();
            var followers = cluster.othersThan(leader);
            var late = await().atMost(Duration.ofMinutes(2))
                    .until(() -> findLaggingFollower(leader, followers), Optional::isPresent)
                    .orElseThrow();

            cluster.isolate(isLeaderLost ? leader : followers.get(1 - followers.indexOf(late)));
            writeOneByOne(isLeaderLost ? cluster.leaderOtherThan(leader) : leader);
            cluster.heal();

            for (var node : cluster.nodes) {
                await().atMost(TestCluster.PATIENCE)
                        .untilAsserted(() -> assertThat(node.state.numbers())
                                .isEqualTo(LongStream.range(0, written).boxed().toList()));
            }
        }
    }

    /** Returns the follower that needed only a fraction of the other's fsyncs for the same entries, if there is one. */
    private Optional<TestCluster.Node> findLaggingFollower(TestCluster.Node leader, List<TestCluster.Node> followers)
            throws Exception {
        var before = fsyncs(followers);
        writeOneByOne(leader);
        var after = fsyncs(followers);
        return IntStream.of(0, 1)
                .filter(i -> 3 * (after[i] - before[i]) < after[1 - i] - before[1 - i])
                .mapToObj(followers::get)
                .findFirst();
    }

    private static long[] fsyncs(List<TestCluster.Node> nodes) {
        return nodes.stream().mapToLong(node -> node.raft.figures().fsyncs()).toArray();
    }

    private void writeOneByOne(TestCluster.Node leader) throws Exception {
        var log = leader.leadership().orElseThrow().log();
        for (var i = 0; i < 30; i++) {
            acks.appendAll(log, written++, 1);
            log.barrier().get(30, TimeUnit.SECONDS);
        }
    }
}
