/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.cli.option.HomeOption;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliCommand;
import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cluster.ClusterConnector;
import io.quorummq.core.file.FileFailure;
import io.quorummq.replication.archive.BackupCatalog;
import io.quorummq.replication.backup.BackupFiles;
import io.quorummq.replication.backup.BackupMetadata;
import io.quorummq.replication.peer.ClusterIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code backup} command, which backs up a running cluster from any of its nodes, or the files of stopped nodes. */
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class,
        description = "Write a backup of the running cluster to a directory on the machine of this"
                + " instance's node. The backup contains everything acknowledged before it started;"
                + " clients can keep working.")
public final class BackupCommand extends CliCommand implements Runnable {

    private final ClusterConnector connector;

    @Mixin
    private HomeOption home = new HomeOption();

    @Parameters(paramLabel = "DIR", description = "Directory for the backup; must be empty or not exist yet")
    private Path directory = Path.of("");

    @Option(
            names = "--verify",
            description =
                    "Write nothing, but check that the existing backup in DIR can be restored. For the directory of the scheduled backups, verify all of them and the log archives, and list the periods that they cover. Needs no node")
    private boolean isVerification;

    @Mixin
    private PartialBackupOptions partial = new PartialBackupOptions();

    /** Creates the command, which reaches the cluster through the given connector. */
    public BackupCommand(ClusterConnector connector) {
        this.connector = connector;
    }

    @Override
    public void run() {
        var target = directory.toAbsolutePath().normalize();
        partial.validate(spec.commandLine(), isVerification);
        if (isVerification) {
            verify(target);
        } else if (partial.isOffline()) {
            var made = partial.writeOffline(home.home(), target, spec.commandLine(), ConfirmationPrompt.ofTerminal());
            spec.commandLine()
                    .getOut()
                    .println("Wrote a backup to " + target + " (state "
                            + made.hash().substring(0, 16) + ")");
        } else {
            write(target);
        }
    }

    private void verify(Path backup) {
        try {
            if (Files.isDirectory(backup) && !Files.exists(backup.resolve(BackupMetadata.FILE))) {
                var catalog = new BackupCatalog(backup);
                if (!catalog.clusters().isEmpty()) {
                    printCoverage(catalog, backup);
                    return;
                }
            }
            var metadata = new BackupFiles(backup).verify(() -> false);
            var count = metadata.shards().size();
            spec.commandLine()
                    .getOut()
                    .println("The backup in " + backup + " is intact: " + count + (count == 1 ? " shard" : " shards")
                            + ", taken at " + metadata.taken());
        } catch (IOException e) {
            throw new IllegalStateException(FileFailure.text(e), e);
        }
    }

    private void printCoverage(BackupCatalog catalog, Path root) throws IOException {
        var out = spec.commandLine().getOut();
        var problems = new LinkedHashSet<String>();
        for (var cluster : catalog.clusters()) {
            var coverage = catalog.of(cluster).coverage();
            out.println("Cluster " + ClusterIds.shortForm(cluster)
                    + (coverage.periods().isEmpty() ? " cannot be restored" : ":"));
            Instant end = null;
            for (var period : coverage.periods()) {
                if (end != null) {
                    out.println("  gap         " + end + " to " + period.from());
                }
                end = period.until();
                out.println("  restorable  " + period.from() + (end.equals(period.from()) ? "" : " to " + end));
            }
            coverage.remarks().forEach(remark -> out.println("  note: " + Terminal.printable(remark)));
            problems.addAll(coverage.problems());
        }
        problems.forEach(problem -> out.println("Problem: " + Terminal.printable(problem)));
        if (!problems.isEmpty()) {
            throw new IOException(root + " has files that are missing or damaged");
        }
        out.println("The backups and the archives in " + root + " are intact");
    }

    private void write(Path target) {
        try (var session = connector.open(home.home())) {
            var request =
                    partial.request(session.client(), target, spec.commandLine(), ConfirmationPrompt.ofTerminal());
            var made = session.client().callLocalNode(request);
            var summary = made.shardCount() == 1
                    ? "shard " + made.shard() + " to " + target + ", up to entry " + made.index()
                    : "all " + made.shardCount() + " shards to " + target;
            spec.commandLine()
                    .getOut()
                    .println("Backed up " + summary + " (state " + made.hash().substring(0, 16) + ")");
        }
    }
}
