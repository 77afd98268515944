/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.Runbook;
import io.quorummq.cli.ShardedCluster;
import io.quorummq.cli.SpreadTenant;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.file.FileTrees;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the recovery of a data shard that has lost its majority, while a spread tenant forwards messages to it. */
@LongGroup.Recovery
final class ShardRecoveryTest {
    @TempDir
    Path directory;

    @Test
    void shardContinuesFromItsSurvivorAndLostMembersStayOut() throws Exception {
        try (var cluster = ShardedCluster.started(directory.resolve("cluster"), 5, 1)) {
            new Queues(cluster).create("here", "there");
            SpreadTenant.splitOff(cluster, "default", "there");
            var holders = cluster.status().shards().get(1).replicas().stream()
                    .map(ClusterStatus.ReplicaStatus::id)
                    .toList();
            var survivor = cluster.leaderOf(1);
            var lost = holders.stream().filter(node -> !node.equals(survivor)).toArray(String[]::new);
            var queues = new Queues(cluster, survivor, ShardedCluster.OPERATOR);
            var oldId = queues.send("there", List.of("before")).get(0);
            assertThat(cluster.commandOn(survivor, "shard", "recover", "1", "--yes")
                            .output())
                    .contains("needs no recovery");

            cluster.stop(lost);
            await().atMost(ShardedCluster.PATIENCE)
                    .until(() -> cluster.status().shards().get(1).leader() == null);
            cluster.leaderOf(0);
            queues.forward("there", List.of("waiting"));
            assertThat(cluster.commandOn(survivor, "cluster", "status").output())
                    .contains("disaster-recovery.md");
            assertThat(cluster.commandOn(survivor, "shard", "recover", "1", "--yes")
                            .output())
                    .contains("do not respond", "cluster remove");

            var output = new Runbook(directory, Map.of("queue/n1", "cluster/" + survivor, "n4", lost[0], "n5", lost[1]))
                    .run("disaster-recovery.md", "A shard has lost its majority", 0);

            assertThat(output)
                    .contains(
                            "Shard 1 is unavailable",
                            "may need the replica on " + lost[1],
                            "continues on " + survivor,
                            "are lost");
            cluster.command("backup", "--verify", directory.resolve("rescue").toString());

            assertThat(queues.drain("there", 2)).containsExactly("before", "waiting");
            var newId = queues.send("there", List.of("after")).get(0);
            assertThat(Long.parseLong(newId) - Long.parseLong(oldId)).isGreaterThan(1L << 45);
            await().atMost(ShardedCluster.PATIENCE)
                    .until(() -> cluster.status().shards().get(1).replicas().stream()
                                    .filter(ClusterStatus.ReplicaStatus::isUpToDate)
                                    .count()
                            == 3);
            cluster.startWithoutWaiting(lost);
            cluster.stop(survivor);
            cluster.start(survivor);
            assertThat(queues.drain("there", 1)).containsExactly("after");
            assertThat(Long.parseLong(queues.send("there", List.of("later")).get(0)))
                    .isGreaterThan(Long.parseLong(newId));
        }
    }

    @Test
    void shardWithoutSurvivorContinuesFromBackupAndThenEmpty() throws Exception {
        var backup = directory.resolve("backup").toString();
        try (var cluster = ShardedCluster.started(directory.resolve("cluster"), 3, 1)) {
            var queues = new Queues(cluster);
            queues.create("here", "there");
            SpreadTenant.splitOff(cluster, "default", "there");
            cluster.command(
                    "credential",
                    "add",
                    "AKIDnear",
                    "--secret-key=secretKeyNearThere",
                    "--near",
                    "there",
                    "--role=quorummq-full-access");
            var near = new Queues(cluster, "n1", new Credential("AKIDnear", "secretKeyNearThere"));
            queues.send("there", List.of("backed up"));
            cluster.command("backup", backup);
            queues.send("there", List.of("lost"));
            near.forward("here", List.of("first"));
            assertThat(queues.drain("here", 1)).containsExactly("first");
            loseShard(cluster);
            assertThat(cluster.commandOn("n1", "shard", "recover", "1", "--yes").output())
                    .contains("no node has a usable replica", "--from-backup");

            assertThat(cluster.commandOn("n1", "shard", "recover", "1", "--from-backup", backup)
                            .output())
                    .contains("are lost", "nothing was changed");
            assertThat(cluster.command("shard", "recover", "1", "--from-backup", backup, "--yes"))
                    .contains("cluster resume");
            try (var client = queues.client()) {
                assertThat(Queues.receive(client, "there")).isEmpty();
            }
            assertThat(cluster.command("cluster", "resume")).contains("Resumed");

            queues.forward("there", List.of("inward"));
            assertThat(queues.drain("there", 2)).containsExactly("backed up", "inward");
            near.forward("here", List.of("outward"));
            assertThat(queues.drain("here", 1)).containsExactly("outward");

            loseShard(cluster);
            cluster.command("shard", "recover", "1", "--empty", "--yes");
            await().atMost(ShardedCluster.PATIENCE).ignoreExceptions().untilAsserted(() -> queues.create("there"));
            queues.forward("there", List.of("anew"));
            assertThat(queues.drain("there", 1)).containsExactly("anew");

            loseShard(cluster);
            cluster.stop("n1", "n2", "n3");
            var rescue = cluster.commandOn(
                    "n1",
                    "backup",
                    directory.resolve("rescue").toString(),
                    "--offline",
                    "--missing-from",
                    backup,
                    "--yes");
            assertThat(rescue.exitCode()).as(rescue.output()).isZero();
        }
        // The substitute is older than both recoveries.
        try (var restored = new ShardedCluster(directory.resolve("restored"), 1, 1)) {
            restored.commandOn("n1", "restore", directory.resolve("rescue").toString());
            restored.start("n1");
            restored.command("cluster", "resume");
            var queues = new Queues(restored);
            queues.forward("there", List.of("restored"));
            assertThat(queues.drain("there", 2)).containsExactly("backed up", "restored");
        }
    }

    @Test
    void newTenantCannotReadTheRestoredQueuesOfItsDeletedNamesake() throws Exception {
        var backup = directory.resolve("backup").toString();
        try (var cluster = ShardedCluster.started(directory.resolve("cluster"), 3, 2)) {
            var deleted = createTenant(cluster, "acme");
            var other = createTenant(cluster, "other");
            for (var queues : List.of(deleted, other)) {
                queues.create("orders");
                queues.send("orders", List.of("private"));
            }
            cluster.command("backup", backup);
            cluster.command("queue", "delete", "orders", "--tenant=acme");
            cluster.command("credential", "remove", "AKIDacme");
            cluster.command("tenant", "delete", "acme");
            var namesake = createTenant(cluster, "acme");

            loseShard(cluster);
            cluster.command("shard", "recover", "1", "--from-backup", backup, "--yes");
            cluster.command("cluster", "resume");

            assertThat(other.drain("orders", 1)).containsExactly("private");
            try (var client = namesake.client()) {
                assertThatThrownBy(() -> Queues.receive(client, "orders"))
                        .hasMessageContaining("tenant acme is disabled");
            }
            await().atMost(ShardedCluster.PATIENCE)
                    .until(() -> cluster.status().warnings().toString().contains("acme"));

            cluster.command("tenant", "create", "acme");
            cluster.stop("n1", "n2", "n3");
            cluster.start("n1", "n2", "n3");
            cluster.command("queue", "delete", "orders", "--tenant=acme");
            namesake.create("invoices");
            namesake.send("invoices", List.of("own"));
            assertThat(namesake.drain("invoices", 1)).containsExactly("own");
        }
    }

    static Queues createTenant(ShardedCluster cluster, String name) {
        cluster.command("tenant", "create", name, "--shard=1");
        cluster.command(
                "credential",
                "add",
                "AKID" + name,
                "--secret-key=keyOfTheTestUser",
                "--tenant=" + name,
                "--role=quorummq-full-access");
        return new Queues(cluster, "n1", new Credential("AKID" + name, "keyOfTheTestUser"));
    }

    private static void loseShard(ShardedCluster cluster) throws IOException {
        cluster.stop("n1", "n2", "n3");
        for (var node : List.of("n1", "n2", "n3")) {
            FileTrees.delete(cluster.home(node).data().resolve("shard-1"));
        }
        cluster.startWithoutWaiting("n1", "n2", "n3");
        cluster.leaderOf(0);
    }
}
