/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.Runbook;
import io.quorummq.cli.ShardedCluster;
import io.quorummq.cli.SpreadTenant;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.NodeMetrics;
import io.quorummq.testing.LongGroup;
import jakarta.jms.DeliveryMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the log archive and {@code restore --until}. */
@Tag("slow")
final class PointInTimeRestoreTest {
    @TempDir
    Path directory;

    @Test
    void restoreBeforePurgeHasExactlyTheMessagesOfThatMomentAcrossSplit() throws Exception {
        var backups = Files.createDirectory(directory.resolve("backup"));
        var here = Queues.numbered("here", 20);
        var there = Queues.numbered("there", 20);
        Instant beforeSplit;
        Instant beforePurge;
        try (var cluster = archiving(backups)) {
            var queues = new Queues(cluster);
            queues.create("here", "there");
            queues.send("there", List.of("consumed"));
            beforeSplit = moment();
            SpreadTenant.splitOff(cluster, "default", "there");
            assertThat(queues.drain("there", 1)).containsExactly("consumed");
            awaitArchived(cluster, moment());
            queues.send("here", here);
            queues.forward("there", there);
            try (var connection = cluster.amqp("n1", ShardedCluster.OPERATOR)) {
                var session = connection.createSession();
                session.createProducer(session.createQueue("expiring"))
                        .send(session.createTextMessage("brief"), DeliveryMode.PERSISTENT, 4, 2000);
            }
            beforePurge = moment();
            queues.forward("there", List.of("too late"));
            try (var client = queues.client()) {
                client.clearQueue("here").join();
                client.clearQueue("there").join();
            }
            awaitArchived(cluster, beforePurge.plusSeconds(2));
        }

        try (var restored = ShardedCluster.planned(directory.resolve("new"), 1)) {
            var offset = restored.port("n1", Port.RAFT) - Port.RAFT.defaultNumber();
            var runbook = new Runbook(
                    directory,
                    Map.of(
                            "past",
                            "new/n1",
                            "1000",
                            Integer.toString(offset),
                            "2026-05-31T08:14:59Z",
                            beforePurge.toString()));
            assertThat(runbook.run("disaster-recovery.md", "Point-in-time restore", 0))
                    .contains("Restored the state at " + beforePurge, "cluster resume");
            restored.start("n1");
            var queues = new Queues(restored);
            assertThat(queues.count("here")).isEqualTo(here.size());
            try (var client = queues.client();
                    var connection = restored.amqp("n1", ShardedCluster.OPERATOR)) {
                assertThat(Queues.receive(client, "here")).isEmpty();
                var session = connection.createSession();
                assertThat(session.createConsumer(session.createQueue("there")).receiveNoWait())
                        .isNull();
                assertThat(session.createConsumer(session.createQueue("expiring"))
                                .receiveNoWait())
                        .isNull();
            }
            assertThat(queues.count("expiring")).isEqualTo(1);
            assertThat(restored.status().warnings()).anyMatch(warning -> warning.contains("cluster resume"));

            assertThat(runbook.run("disaster-recovery.md", "Point-in-time restore", 1))
                    .contains("Resumed");

            assertThat(queues.drain("here", here.size())).isEqualTo(here);
            assertThat(queues.drain("there", there.size())).isEqualTo(there);
            assertThat(restored.command("cluster", "resume")).contains("not paused");
        }
        assertEarlierStateStaysPausedAcrossSplit(backups, beforeSplit);
    }

    private void assertEarlierStateStaysPausedAcrossSplit(Path backups, Instant beforeSplit) throws IOException {
        try (var restored = new ShardedCluster(directory.resolve("before-split"), 1, 1)) {
            assertThat(restore(restored, backups, "2100-01-01T00:00:00Z")).contains("ends at");
            assertThat(restore(restored, backups, "2000-01-01T00:00:00Z")).contains("no backup from before that time");
            assertThat(restore(restored, backups, "latest")).contains("2 shards");
            assertThat(restore(restored, backups, beforeSplit.toString()))
                    .contains("Restored")
                    .doesNotContain("2 shards");
            restored.start("n1");
            var queues = new Queues(restored);
            assertThat(queues.count("there")).isEqualTo(1);

            SpreadTenant.splitOff(restored, "default", "there");
            assertThat(queues.count("there")).isEqualTo(1);
            try (var client = queues.client()) {
                assertThat(Queues.receive(client, "there")).isEmpty();
                restored.command("cluster", "resume");
                assertThat(Queues.receive(client, "there")).hasSize(1);
            }
        }
    }

    @Test
    @LongGroup.Recovery
    void nodesRestoredWithThePrintedOptionsWhileTheArchiveGrowsFormACluster() throws Exception {
        var backups = Files.createDirectory(directory.resolve("backup"));
        try (var restored = new ShardedCluster(directory.resolve("new"), 3, 1)) {
            try (var cluster = archiving(backups)) {
                var queues = new Queues(cluster);
                queues.create("orders");
                queues.send("orders", List.of("before"));
                awaitArchived(cluster, moment());
                var printed = Pattern.compile("(?s)--until (\\S+) .*--indexes (\\S+) ")
                        .matcher(restore(restored, backups, "latest"));
                assertThat(printed.find()).isTrue();
                queues.send("orders", List.of("after"));

                var until = "--until=" + printed.group(1);
                var indexes = "--indexes=" + printed.group(2);
                var source = backups.toString();
                assertThat(restored.commandOn("n2", "restore", source, "--until=latest", indexes)
                                .output())
                        .contains("--indexes needs --until");
                assertThat(restored.commandOn("n2", "restore", source, until, "--indexes=,")
                                .output())
                        .contains("--indexes is empty");
                assertThat(restored.commandOn("n2", "restore", source, until, indexes + "0")
                                .output())
                        .contains("but the files lead to");
                for (var node : List.of("n2", "n3")) {
                    assertThat(restored.commandOn(node, "restore", source, until, indexes)
                                    .exitCode())
                            .isZero();
                }
            }

            restored.start("n1", "n2", "n3");
            assertThat(new Queues(restored).count("orders")).isOne();
        }
    }

    @Test
    @LongGroup.Recovery
    void archiveThatCannotBeWrittenRaisesWarningAndCatchesUpLater() throws Exception {
        var backups = Files.createDirectory(directory.resolve("backup"));
        Instant sent;
        try (var cluster = archiving(backups)) {
            var queues = new Queues(cluster);
            cluster.stop("n1");
            var editor = new BrokerXmlEditor(cluster.home("n1").directory());
            editor.replace("BackupPlugin\">", "$0<property key='min-free-bytes' value='1000000000000000'/>");
            cluster.start("n1");

            queues.create("orders");
            queues.send("orders", List.of("kept"));
            sent = moment();

            await().atMost(ShardedCluster.PATIENCE)
                    .until(() -> cluster.status()
                            .warnings()
                            .toString()
                            .contains("the log archive cannot be written: the disk is too full"));
            cluster.stop("n1");
            editor.replace("1000000000000000", "0");
            cluster.start("n1");
            awaitArchived(cluster, moment());
        }
        try (var restored = new ShardedCluster(directory.resolve("new"), 1, 1)) {
            assertThat(restore(restored, backups, sent.toString())).contains("Restored");
            restored.start("n1");
            assertThat(new Queues(restored).count("orders")).isEqualTo(1);
        }
    }

    @Test
    @LongGroup.Recovery
    void restoredClustersReuseNoMessageId() throws Exception {
        var backup = directory.resolve("backup").toString();
        var ids = new ArrayList<String>();
        var onAddedShards = new ArrayList<String>();
        try (var cluster = ShardedCluster.started(directory.resolve("old"), 1, 1)) {
            new Queues(cluster).create("orders");
            cluster.command("backup", backup);
            cluster.stop("n1");
            cluster.start("n1");
            ids.addAll(new Queues(cluster).send("orders", Queues.numbered("lost", 5)));
            onAddedShards.addAll(sendOnNewShard(cluster));
        }
        for (var name : List.of("first", "second")) {
            try (var restored = new ShardedCluster(directory.resolve(name), 1, 1)) {
                restored.commandOn("n1", "restore", backup);
                restored.start("n1");
                ids.addAll(new Queues(restored).send("orders", Queues.numbered(name, 5)));
                onAddedShards.addAll(sendOnNewShard(restored));
            }
        }

        assertThat(ids).map(Long::valueOf).doesNotHaveDuplicates().isSorted();
        assertThat(onAddedShards).map(Long::valueOf).doesNotHaveDuplicates().isSorted();
    }

    private static List<String> sendOnNewShard(ShardedCluster cluster) {
        cluster.command("shard", "add");
        var queues = ShardRecoveryTest.createTenant(cluster, "acme");
        queues.create("orders");
        return queues.send("orders", Queues.numbered("added", 5));
    }

    private ShardedCluster archiving(Path backups) throws IOException {
        var cluster = new ShardedCluster(directory.resolve("old"), 1, 1);
        enableArchive(cluster.home("n1"), backups);
        cluster.start("n1");
        awaitArchived(cluster, Instant.now());
        return cluster;
    }

    static void enableArchive(InstanceDirectory home, Path backups) throws IOException {
        var editor = new BrokerXmlEditor(home.directory());
        editor.replace("backup.directory:", "$0" + backups);
        editor.replace("backup.archive.seconds:0", "backup.archive.seconds:3600");
    }

    /** Returns a time that separates the writes before the call from those after it, on the clock of every shard. */
    static Instant moment() {
        var moment = Instant.now().plusMillis(100).truncatedTo(ChronoUnit.MILLIS);
        await().until(() -> Instant.now().isAfter(moment.plusMillis(100)));
        return moment;
    }

    /** An idle cluster is recorded once a second. */
    static void awaitArchived(ShardedCluster cluster, Instant time) {
        await().atMost(ShardedCluster.PATIENCE).until(() -> {
            var asked = Instant.now();
            var lag = new NodeMetrics(cluster.metrics("n1").lines().toList()).sum("quorummq_archive_lag_seconds");
            return asked.minusMillis((long) (lag * 1000)).isAfter(time.plusMillis(1500));
        });
    }

    private static String restore(ShardedCluster cluster, Path backups, String time) {
        return cluster.commandOn("n1", "restore", backups.toString(), "--until", time)
                .output();
    }
}
