/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.cli.SpreadTenant;
import io.quorummq.core.file.FileTrees;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests backups from the files of stopped nodes. {@code DisasterRecoveryIT} kills the nodes under load instead. */
@Tag("slow")
final class OfflineBackupTest {
    @TempDir
    Path directory;

    @Test
    void survivorsYieldTheirMostAdvancedReplicasAndStayUnchanged() throws Exception {
        var backup = directory.resolve("backup").toString();
        try (var cluster = ShardedCluster.started(directory.resolve("old"), 3, 1)) {
            var queues = new Queues(cluster);
            queues.create("orders");
            queues.send("orders", List.of("early"));
            assertThat(cluster.commandOn("n1", "backup", backup, "--offline", "--yes")
                            .output())
                    .contains("is running: stop it first");
            cluster.stop("n3");
            queues.count("orders");
            queues.send("orders", List.of("late"));
            cluster.stop("n1", "n2");
            var before = contents(cluster.home("n2").data());
            var other = "--other-home=" + cluster.home("n2").directory();

            var unconfirmed = cluster.commandOn("n3", "backup", backup, "--offline", other);
            assertThat(unconfirmed.exitCode()).isEqualTo(1);
            assertThat(unconfirmed.output())
                    .contains("Shard 0 comes from " + cluster.home("n2").directory(), "are lost", "--yes");
            assertThat(Path.of(backup)).doesNotExist();

            assertThat(cluster.commandOn("n3", "backup", backup, "--offline", other, "--yes")
                            .exitCode())
                    .isZero();
            assertThat(contents(cluster.home("n2").data())).isEqualTo(before);
        }
        try (var restored = restore("new", backup)) {
            assertThat(new Queues(restored).drain("orders", 2)).containsExactly("early", "late");
        }
    }

    @Test
    @LongGroup.Recovery
    void missingShardIsTakenFromAnOlderBackupOrLeftEmptyOnlyOnRequest() throws Exception {
        var beforeSplit = directory.resolve("before-split").toString();
        var older = directory.resolve("older").toString();
        var filled = directory.resolve("filled").toString();
        var emptied = directory.resolve("emptied").toString();
        try (var cluster = ShardedCluster.started(directory.resolve("old"), 1, 1)) {
            var queues = new Queues(cluster);
            queues.create("here", "there");
            cluster.command("backup", beforeSplit);
            SpreadTenant.splitOff(cluster, "default", "there");
            queues.send("there", List.of("old"));
            cluster.command("backup", older);
            queues.send("there", List.of("lost"));
            queues.send("here", List.of("kept"));
            cluster.stop("n1");
            FileTrees.delete(cluster.home("n1").data().resolve("shard-1"));

            assertThat(cluster.commandOn("n1", "backup", filled, "--offline", "--yes")
                            .output())
                    .contains("no node has a usable replica of shard 1", "--missing-from");
            assertThat(cluster.commandOn("n1", "backup", filled, "--offline", "--missing-from", beforeSplit, "--yes")
                            .output())
                    .contains("is older than shard 1");
            assertThat(cluster.commandOn("n1", "backup", filled, "--offline", "--missing-from", older, "--yes")
                            .exitCode())
                    .isZero();
            assertThat(cluster.commandOn("n1", "backup", emptied, "--offline", "--skip-unavailable", "--yes")
                            .output())
                    .contains("Shard 1 comes from nothing: it starts empty");
        }
        try (var restored = restore("from-filled", filled)) {
            var queues = new Queues(restored);
            assertThat(queues.drain("here", 1)).containsExactly("kept");
            queues.forward("there", List.of("new"));
            assertThat(queues.drain("there", 2)).containsExactly("old", "new");
        }
        try (var restored = restore("from-emptied", emptied)) {
            var queues = new Queues(restored);
            await().atMost(ShardedCluster.PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> queues.create("there-again"));
            queues.forward("there-again", List.of("new"));
            assertThat(queues.drain("there-again", 1)).containsExactly("new");
            assertThat(queues.drain("here", 1)).containsExactly("kept");
        }
    }

    @Test
    void damagedReplicaLeavesNoBackup() throws Exception {
        var backup = directory.resolve("backup");
        try (var cluster = ShardedCluster.started(directory.resolve("old"), 1, 1)) {
            cluster.stop("n1");
            try (var files = Files.walk(cluster.home("n1").data());
                    var log = new RandomAccessFile(
                            files.filter(file -> file.toString().contains("log_"))
                                    .findAny()
                                    .orElseThrow()
                                    .toFile(),
                            "rw")) {
                log.seek(20);
                log.writeLong(-1);
            }

            var result = cluster.commandOn("n1", "backup", backup.toString(), "--offline", "--yes");

            assertThat(result.output()).contains("no node has a usable replica of shard 0", "log_");
            assertThat(backup).doesNotExist();
        }
    }

    private ShardedCluster restore(String name, String backup) throws IOException {
        var cluster = new ShardedCluster(directory.resolve(name), 1, 1);
        assertThat(cluster.commandOn("n1", "restore", backup).output())
                .contains("Not restored: etc/", "cluster resume");
        cluster.start("n1");
        assertThat(cluster.command("cluster", "resume")).contains("Resumed");
        return cluster;
    }

    private static Map<Path, Integer> contents(Path data) throws IOException {
        var hashes = new HashMap<Path, Integer>();
        try (var files = Files.walk(data)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }
}
