/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the shards of a cluster are created, balanced, and follow the changes of its nodes. */
@LongGroup.Shards
final class ShardLifecycleIT {
    @Test
    void shardsFollowTheNodesOfTheCluster(@TempDir Path directory) throws Exception {
        try (var cluster = ShardedCluster.started(directory, 3, 2)) {
            addsAShardOnlyIfEveryNodeCanUseItsPort(cluster);
            await("balanced leaders")
                    .atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(List.of(cluster.leaderOf(0), cluster.leaderOf(1), cluster.leaderOf(2)))
                                    .doesNotHaveDuplicates());
            replacesANodeInAllShards(cluster);
            addsANodeToAllShards(cluster);
            removesTheLeaderOfADataShard(cluster);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.command("cluster", "verify"))
                            .contains("shard 0 at index", "shard 2 at index", "all replicas agree"));
        }
    }

    private static void addsAShardOnlyIfEveryNodeCanUseItsPort(ShardedCluster cluster) throws IOException {
        var port = ReplicationSettings.shardPort(cluster.port("n3", Port.RAFT), 2);
        try (var squatter = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            var rejected = cluster.commandOn("n1", "shard", "add");
            assertThat(rejected.exitCode()).isNotZero();
            assertThat(rejected.output()).contains("node n3", "127.0.0.1:" + squatter.getLocalPort());
        }
        assertThat(cluster.status().shards()).hasSize(2);
        assertThat(cluster.command("shard", "add")).contains("Added shard 2");
        assertThat(cluster.commandOn("n1", "cluster", "transfer", "n1", "--shard", "3")
                        .output())
                .contains("there is no shard 3; allowed: 0 to 2");
    }

    private static void replacesANodeInAllShards(ShardedCluster cluster) throws Exception {
        cluster.stop("n3");
        var data = cluster.home("n3").data();
        Files.move(data, data.resolveSibling("lost"));
        Files.createDirectory(data);
        cluster.leaderOf(0);

        var replaced = CompletableFuture.supplyAsync(
                () -> cluster.commandOn("n1", "cluster", "replace", "n3"), task -> new Thread(task).start());
        // The empty node refuses to start until it has been admitted.
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> cluster.startWithoutWaiting("n3"));

        var result = replaced.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(result.output()).contains("n3 has caught up");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                cluster.command("shard", "list").lines().skip(1))
                        .hasSize(3)
                        .allMatch(row -> row.contains("3 of 3")));
    }

    private static void addsANodeToAllShards(ShardedCluster cluster) {
        cluster.command("cluster", "copies", "all");
        cluster.command("cluster", "add", "n4=" + cluster.createJoining("n4"));
        cluster.start("n4");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                cluster.command("shard", "list").lines().skip(1))
                        .hasSize(3)
                        .allMatch(row -> row.contains("4 of 4")));
    }

    private static void removesTheLeaderOfADataShard(ShardedCluster cluster) {
        var removed = cluster.leaderOf(0).equals("n2") ? "n3" : "n2";
        assertThat(cluster.command("cluster", "transfer", removed, "--shard", "1"))
                .contains(removed + " leads");
        cluster.command("cluster", "remove", removed);
        cluster.stop(removed);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(cluster.status().shards())
                        .allSatisfy(shard -> assertThat(shard.replicas())
                                .extracting(ClusterStatus.ReplicaStatus::id)
                                .hasSize(3)
                                .doesNotContain(removed)));
    }

    @Test
    void clusterOfTwoNodesShrinksToOneThatRestarts(@TempDir Path directory) throws Exception {
        try (var cluster = ShardedCluster.started(directory, 2, 2)) {
            var kept = cluster.leaderOf(0);
            var removed = kept.equals("n1") ? "n2" : "n1";

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.commandOn(kept, "cluster", "remove", removed)
                                    .exitCode())
                            .isZero());
            cluster.stop(removed);
            await().atMost(PATIENCE)
                    .until(() -> ClusterConfiguration.read(cluster.home(kept).cluster())
                            .others()
                            .isEmpty());
            cluster.stop(kept);
            cluster.start(kept);

            assertThat(cluster.leaderOf(1)).isEqualTo(kept);
            assertThat(cluster.status().shards().get(1).replicas()).hasSize(1);
        }
    }

    /** A replica that returned without its vote could vote twice in one term. */
    @Test
    void nodeDoesNotStartWithoutTheDirectoryOfAShard(@TempDir Path directory) throws Exception {
        try (var cluster = ShardedCluster.started(directory, 1, 2)) {
            cluster.stop("n1");
            var data = cluster.home("n1").data();
            Files.move(data.resolve("shard-1"), directory.resolve("lost"));

            assertThatThrownBy(() -> cluster.start("n1"))
                    .hasMessageContaining("shard-1")
                    .hasMessageContaining("quorummq cluster replace n1");
        }
    }
}
