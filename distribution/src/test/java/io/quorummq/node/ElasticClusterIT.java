/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.control.layout.PlacementPolicy;
import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.control.shard.LocalDataDirectory;
import io.quorummq.control.shard.ReplicaMarker;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.file.FileTrees;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a cluster with more nodes than copies grows, heals and shrinks while a client keeps sending. */
@LongGroup.Shards
final class ElasticClusterIT {
    private static final Credential ACME = new Credential("AKIDacme", "keyOfTheTestUser");

    @TempDir
    private Path directory;

    private ShardedCluster cluster;

    @Test
    void replicasFollowTheNodesAndNothingIsLost() throws Exception {
        try (var created = new ShardedCluster(directory.resolve("cluster"), 3, 3, 2)) {
            cluster = created;
            for (var node : List.of("n1", "n2", "n3")) {
                new BrokerXmlEditor(cluster.home(node).directory())
                        .replace(
                                "ReplicationPlugin\">",
                                "$0<property key='heal-after-seconds' value='8'/>"
                                        + "<property key='copy-disk-percent-max' value='100'/>");
            }
            cluster.start("n1", "n2", "n3");
            cluster.command("tenant", "create", "acme", "--shard=1");
            var acme = new SplitTenant(cluster, "acme");
            acme.fill();
            rejectsInvalidInstructions();
            try (var producer = new SteadyProducer(cluster, ACME, "acme.steady")) {
                newNodesTakeTheirShareAfterMaintenance();
                nodeWithoutAReplicaServesClientsAndWritesABackup();
                deadNodeIsHealedAndDeletesItsOldReplicas();
                lostDirectoryIsRebuilt();
                shardIsSplitWithoutAReplicaOnTheLeaderOfShardZero();
                nodeIsDrainedAndRemoved();
                producer.stopAndVerify();
            }
            acme.verify();
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.command("cluster", "verify"))
                            .contains("shard 3 at index", "all replicas agree"));
        }
    }

    private void rejectsInvalidInstructions() {
        assertThat(rejection("drain", "n3")).contains("would be 2; allowed: at least 3");
        assertThat(rejection("drain", "n9")).contains("there is no node n9");
        assertThat(rejection("copies", "2")).contains("3 to 15");
        assertThat(rejection("zone", "n1", "two words")).contains("two words", "allowed");
        assertThat(rejection("maintenance", "200h")).contains("allowed");
    }

    private String rejection(String... words) {
        var result = cluster.commandOn(
                "n1", Stream.concat(Stream.of("cluster"), Stream.of(words)).toArray(String[]::new));
        assertThat(result.exitCode()).as(result.output()).isNotZero();
        return result.output();
    }

    private void newNodesTakeTheirShareAfterMaintenance() {
        cluster.command("cluster", "maintenance", "1h");
        Stream.of("n4", "n5")
                .parallel()
                .forEach(node -> cluster.command(
                        "cluster", "add", node + "=" + cluster.createJoining(node), "--zone=zone-" + node));
        cluster.start("n4", "n5");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(cluster.plan().planned())
                        .extracting(PlacementStatus.MoveEntry::to)
                        .containsExactlyInAnyOrder("n4", "n5"));
        assertThat(cluster.plan().running()).isEmpty();
        assertThat(cluster.plan().nodes())
                .extracting(PlacementStatus.NodeEntry::zone)
                .contains("zone-n4");

        cluster.command("cluster", "maintenance", "off");

        assertThat(awaitThreeCopies().nodes()).allMatch(node -> !node.shards().isEmpty());
    }

    /** Waits until nothing moves, and each data shard has three voters, on running nodes, and no other files. */
    private PlacementStatus awaitThreeCopies() {
        var settled = new AtomicReference<PlacementStatus>();
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            var plan = cluster.plan();
            assertThat(plan.isSettled() && plan.underReplicated().isEmpty())
                    .as("%s", plan)
                    .isTrue();
            var shardCount = cluster.node("n1").assembly().layout().current().shardCount();
            for (var shard = 1; shard < shardCount; shard++) {
                var name = "shard-" + shard;
                assertThat(cluster.runningNodes().stream()
                                .filter(node ->
                                        Files.exists(cluster.home(node).data().resolve(name))))
                        .as("nodes with %s", name)
                        .hasSize(3)
                        .containsExactlyElementsOf(holders(plan, shard));
            }
            settled.set(plan);
        });
        return settled.get();
    }

    private static List<String> holders(PlacementStatus plan, int shard) {
        return plan.nodes().stream()
                .filter(node -> node.shards().contains(shard))
                .map(PlacementStatus.NodeEntry::node)
                .toList();
    }

    private String nodeWithoutShardOne() {
        var holders = holders(awaitThreeCopies(), 1);
        return cluster.runningNodes().stream()
                .filter(node -> !holders.contains(node))
                .findFirst()
                .orElseThrow();
    }

    /** The commands run on n1, which therefore stays. */
    private String otherNodeWithShardOne() {
        return holders(awaitThreeCopies(), 1).get(2);
    }

    private void nodeWithoutAReplicaServesClientsAndWritesABackup() throws Exception {
        var node = nodeWithoutShardOne();
        try (var connection = cluster.amqp(node, ACME);
                var cmq = CmqClient.blocking(
                        cluster.node(node).cmqEndpoints().get(0), ACME, InstantSource.system(), new SecureRandom())) {
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            session.createProducer(session.createQueue("acme.relayed")).send(session.createTextMessage("hello"));
            assertThat(cmq.callAndWait("ReceiveMessage", Map.of("queueName", "relayed", "pollingWaitSeconds", "10"))
                            .text("msgBody"))
                    .isEqualTo("hello");
        }
        assertThat(cluster.node(node).isReady()).isTrue();
        assertThat(cluster.metrics(node))
                .contains("quorummq_raft_term{shard=\"0\"")
                .doesNotContain("quorummq_raft_term{shard=\"1\"");
        assertThat(cluster.metrics(cluster.leaderOf(0))).contains("quorummq_placement_under_replicated_shards");
        assertThat(cluster.commandOn(node, "shard", "list").output().lines().skip(2))
                .hasSize(2)
                .allMatch(row -> row.contains("of 3"));

        var backup = directory.resolve("backup").toString();
        assertThat(cluster.commandOn(node, "backup", backup).output()).contains("Backed up all 3 shards");
        try (var restored = new ShardedCluster(directory.resolve("restored"), 1, 1)) {
            assertThat(restored.commandOn("n1", "restore", backup).exitCode()).isZero();
            restored.start("n1");
            assertThat(ShardSplitTest.queuesOn(restored, 1)).contains("acme.relayed");
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(restored.node("n1")
                                    .assembly()
                                    .layout()
                                    .current()
                                    .dataShard(1)
                                    .holders())
                            .containsExactly("n1"));
        }
    }

    private void deadNodeIsHealedAndDeletesItsOldReplicas() {
        var dead = otherNodeWithShardOne();
        // With its replicas closed, the node cannot announce its shutdown.
        cluster.node(dead).assembly().shards().close();
        cluster.stop(dead);

        assertThat(holders(awaitThreeCopies(), 1)).doesNotContain(dead);

        cluster.start(dead);
        await().atMost(PATIENCE)
                .until(() -> awaitThreeCopies().nodes().stream()
                        .noneMatch(node -> node.shards().isEmpty()));
    }

    private void lostDirectoryIsRebuilt() throws IOException {
        var node = otherNodeWithShardOne();
        var lost = ReplicaMarker.read(new LocalDataDirectory(cluster.home(node).data()), 1);
        cluster.stop(node);
        await("the announcement of the shutdown")
                .atMost(PATIENCE)
                .until(() -> policy().stopped().containsKey(node));
        FileTrees.delete(cluster.home(node).data().resolve("shard-1"));

        cluster.start(node);

        if (holders(awaitThreeCopies(), 1).contains(node)) {
            assertThat(ReplicaMarker.read(
                                    new LocalDataDirectory(cluster.home(node).data()), 1)
                            .replica())
                    .isNotEqualTo(lost.replica());
        }
        await().atMost(PATIENCE).until(() -> policy().stopped().isEmpty());
    }

    private PlacementPolicy policy() {
        return cluster.node("n1").assembly().layout().current().policy();
    }

    private void shardIsSplitWithoutAReplicaOnTheLeaderOfShardZero() {
        cluster.command("cluster", "transfer", nodeWithoutShardOne());

        assertThat(cluster.command("shard", "split", "--tenant=acme")).contains("Tenant acme is on shard 3");

        awaitThreeCopies();
    }

    private void nodeIsDrainedAndRemoved() {
        var node = cluster.leaderOf(0).equals("n5") ? "n4" : "n5";
        assertThat(rejection("remove", node)).contains("quorummq cluster drain " + node);
        cluster.command("cluster", "transfer", node);

        cluster.command("cluster", "drain", node);

        assertThat(cluster.leaderOf(0)).isNotEqualTo(node);
        awaitThreeCopies();
        assertThat(cluster.home(node).data()).isDirectoryNotContaining("glob:**/shard-[1-9]");
        cluster.command("cluster", "remove", node);
        cluster.stop(node);
        assertThat(awaitThreeCopies().nodes()).hasSize(4);
        await().atMost(PATIENCE).until(() -> policy().draining().isEmpty());
    }
}
