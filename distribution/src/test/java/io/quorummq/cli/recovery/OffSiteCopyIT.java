/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.Runbook;
import io.quorummq.cli.ShardedCluster;
import io.quorummq.core.file.FileTrees;
import io.quorummq.system.TestPrerequisites;
import io.quorummq.testing.LongGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's commands for an encrypted copy with the real rclone, and a local directory as the bucket. */
@LongGroup.Recovery
final class OffSiteCopyIT {
    private static final String BODY = "a confidential order ";

    @TempDir
    Path directory;

    @Test
    void encryptedCopyOutlivesTheBackupDiskAndTheSiteAndReportsWhatAnUploadHasMissed() throws Exception {
        TestPrerequisites.programs("rclone");
        var backups = Files.createDirectory(directory.resolve("backup"));
        runBlock(0);
        try (var cluster = new ShardedCluster(directory.resolve("old"), 1, 1)) {
            PointInTimeRestoreTest.enableArchive(cluster.home("n1"), backups);
            for (var run = 0; run < 4; run++) {
                if (run == 1) {
                    FileTrees.delete(backups);
                    Files.createDirectory(backups);
                }
                cluster.start("n1");
                PointInTimeRestoreTest.awaitArchived(cluster, Instant.now());
                new Queues(cluster).create("orders" + run);
                runBlock(1);
                new Queues(cluster).send("orders" + run, Queues.numbered(BODY, 10));
                cluster.stop("n1");
                runBlock(1);
            }
        }
        for (var secret : List.of(BODY, ShardedCluster.OPERATOR.secretKey())) {
            assertThat(filesWith(backups, secret)).isPositive();
            assertThat(filesWith(directory.resolve("bucket"), secret)).isZero();
        }
        FileTrees.delete(backups);

        assertThat(runBlock(2)).contains("restorable", "gap", "are intact");
        var download = directory.resolve("download").toString();
        try (var restored = new ShardedCluster(directory.resolve("new"), 1, 1)) {
            assertThat(restored.commandOn("n1", "restore", download, "--until", "latest")
                            .output())
                    .doesNotContain("warning");
            restored.start("n1");
            IntStream.range(0, 4)
                    .forEach(run -> assertThat(new Queues(restored).count("orders" + run))
                            .isEqualTo(10));
        }

        shell("rclone delete offsite: --include 000000000002.log; rm -r " + download + "; rclone copy offsite: "
                + download);
        try (var restored = new ShardedCluster(directory.resolve("incomplete"), 1, 1)) {
            assertThat(restored.commandOn("n1", "backup", "--verify", download).exitCode())
                    .isOne();
            assertThat(restored.commandOn("n1", "restore", download, "--until", "latest")
                            .output())
                    .contains("000000000002.log is missing", "has later data");
        }
    }

    private String runBlock(int block) throws Exception {
        return shell(Runbook.block("backup.md", "Encrypted off-site copy", block)
                .replace("/srv", directory.toString())
                .replace("remote:quorummq", directory.resolve("bucket").toString()));
    }

    private String shell(String script) throws Exception {
        var builder = new ProcessBuilder("sh", "-ec", script).redirectErrorStream(true);
        builder.environment()
                .put("RCLONE_CONFIG", directory.resolve("rclone.conf").toString());
        builder.environment().put("PASSPHRASE", "a passphrase for this test");
        builder.environment()
                .merge("PATH", System.getProperty("quorummq.distribution") + "/bin:", (path, own) -> own + path);
        var process = builder.start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as("%s%n%s", script, output).isZero();
        return output;
    }

    private int filesWith(Path root, String text) throws Exception {
        return Integer.parseInt(
                shell("grep -rlF '" + text + "' " + root + " | wc -l").strip());
    }
}
