/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.backup;

import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests scheduled backups in a cluster that has more nodes than copies. A node takes part once its directory exists. */
@Tag("slow")
@LongGroup.Recovery
final class ScheduledBackupTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4");
    private static final Credential ACME = new Credential("AKIDacme", "keyOfTheTestUser");

    @TempDir
    private Path directory;

    @Test
    void nodeWithoutAReplicaWritesRestorableBackupsAndAnotherTakesOver() throws Exception {
        Path backup;
        try (var cluster = create()) {
            cluster.start(NODES.toArray(String[]::new));
            cluster.command("tenant", "create", "acme", "--shard=1");
            cluster.command(
                    "credential",
                    "add",
                    ACME.secretId(),
                    "--secret-key=keyOfTheTestUser",
                    "--tenant=acme",
                    "--role=quorummq-full-access");
            try (var connection = cluster.amqp("n1", ACME)) {
                var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
                session.createProducer(session.createQueue("acme.orders")).send(session.createTextMessage("saved"));
            }
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.command("cluster", "status"))
                            .contains("n1: the backup directory cannot be read"));
            assertThat(cluster.metrics("n1")).contains("quorummq_backup_failed 1.0", "quorummq_backup_age_seconds NaN");

            var writer = await().atMost(PATIENCE)
                    .until(() -> nodeWithoutShardOne(cluster), Optional::isPresent)
                    .orElseThrow();
            var first = awaitFirstBackup(writer);
            await().atMost(PATIENCE).until(() -> !Files.exists(first));
            var successor = NODES.get((NODES.indexOf(writer) + 1) % NODES.size());
            await().atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(cluster.metrics(successor)).containsPattern("quorummq_backup_age_seconds \\d"));
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.command("cluster", "status", "--json"))
                            .containsPattern("\"backupAgeSeconds\": ?\\d"));

            cluster.stop(writer);
            awaitFirstBackup(successor);
            backup = verifiedBackups(writer).get(0);
            assertThat(cluster.commandOn(successor, "backup", "--verify", backup.toString())
                            .output())
                    .contains("is intact: 2 shards");
            assertThat(cluster.commandOn(successor, "backup", "--verify", directory.toString())
                            .exitCode())
                    .isOne();
        }
        try (var restored = new ShardedCluster(directory.resolve("restored"), 1, 1)) {
            var brokerXml = schedule(restored, "n1", Files.createDirectory(backupsOf("restored")));
            brokerXml.replace("BackupPlugin\">", "$0<property key='min-free-bytes' value='" + (1L << 60) + "'/>");
            assertRestorable(restored, backup);
            fullDiskIsReportedAndLeavesNoFiles(restored);
        }
    }

    private ShardedCluster create() throws IOException {
        var cluster = new ShardedCluster(directory.resolve("cluster"), NODES.size(), 2, 0);
        for (var node : NODES) {
            schedule(cluster, node, backupsOf(node));
        }
        return cluster;
    }

    private static BrokerXmlEditor schedule(ShardedCluster cluster, String node, Path backups) throws IOException {
        var brokerXml = new BrokerXmlEditor(cluster.home(node).directory());
        brokerXml.replace("backup.directory:", "$0" + Matcher.quoteReplacement(backups.toString()));
        brokerXml.replace("backup.interval.seconds:86400", "backup.interval.seconds:2");
        brokerXml.replace("backup.keep:7", "backup.keep:1");
        return brokerXml;
    }

    private static Optional<String> nodeWithoutShardOne(ShardedCluster cluster) {
        return cluster.plan().nodes().stream()
                .filter(node -> !node.shards().contains(1))
                .map(PlacementStatus.NodeEntry::node)
                .findFirst();
    }

    private Path backupsOf(String node) {
        return directory.resolve("backups-" + node);
    }

    private Path awaitFirstBackup(String node) throws IOException {
        Files.createDirectory(backupsOf(node));
        return await().atMost(PATIENCE)
                .until(() -> verifiedBackups(node), backups -> !backups.isEmpty())
                .get(0);
    }

    /** Returns the backups of a node, newest first. */
    private List<Path> verifiedBackups(String node) throws IOException {
        try (var entries = Files.list(backupsOf(node))) {
            return entries.filter(entry -> !entry.toString().endsWith(".partial"))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }

    private static void assertRestorable(ShardedCluster restored, Path backup) throws Exception {
        assertThat(restored.commandOn("n1", "restore", backup.toString()).exitCode())
                .isZero();
        restored.start("n1");
        restored.command("cluster", "resume");
        try (var connection = restored.amqp("n1", ACME)) {
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var message =
                    session.createConsumer(session.createQueue("acme.orders")).receive(PATIENCE.toMillis());
            assertThat(message.getBody(String.class)).isEqualTo("saved");
        }
    }

    private void fullDiskIsReportedAndLeavesNoFiles(ShardedCluster cluster) {
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(cluster.command("cluster", "status")).contains("the disk is too full"));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(backupsOf("restored")).isEmptyDirectory());
        assertThat(cluster.node("n1").isReady()).isTrue();
    }
}
