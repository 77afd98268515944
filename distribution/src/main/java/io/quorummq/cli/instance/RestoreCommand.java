/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.cli.option.HomeOption;
import io.quorummq.cli.option.PointInTime;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliCommand;
import io.quorummq.cli.output.Terminal;
import io.quorummq.core.ConfigurationException;
import io.quorummq.node.restore.InstanceRestorer;
import io.quorummq.replication.backup.BackupMetadata;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The {@code restore} command, which restores a backup into a node of a cluster that has never been started. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class,
        description = "Restore a backup into a new instance. Create the instances with 'create', restore the same"
                + " backup into each, then start them. The cluster is paused until 'cluster resume'.")
public final class RestoreCommand extends CliCommand implements Runnable {
    private static final String LATEST = "latest";

    @Mixin
    private HomeOption home = new HomeOption();

    @Parameters(paramLabel = "DIR", description = "Backup directory written by 'backup'")
    private Path directory = Path.of("");

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description =
                    "Restore the state at this time. DIR is then the directory of the scheduled backups and their log archive. "
                            + PointInTime.FORMS + ", or " + LATEST)
    private @Nullable String until;

    @Option(
            names = "--indexes",
            paramLabel = "INDEX",
            split = ",",
            description =
                    "With --until, the last log entry of each shard, separated by commas, as printed by the first node's restore."
                            + " The restore gives exactly the same state, or fails")
    private List<Long> indexes = new ArrayList<>();

    @Override
    public void run() {
        if (indexes.isEmpty() && spec.commandLine().getParseResult().hasMatchedOption("--indexes")) {
            throw usageError("--indexes is empty; expected a list such as 35,11");
        }
        if (!indexes.isEmpty() && (until == null || until.equals(LATEST))) {
            throw usageError("--indexes needs --until with the time that the first node's restore printed");
        }
        var target = home.home();
        if (!Files.exists(target.cluster())) {
            throw new ConfigurationException("no instance directory at " + target.directory()
                    + ": create one with 'quorummq create' and specify it with --home");
        }
        var source = directory.toAbsolutePath().normalize();
        var restorer = InstanceRestorer.of(target);
        var out = spec.commandLine().getOut();
        if (until == null) {
            printRestored("backup taken at ", restorer.restoreBackup(source));
            out.println("Restore the same backup into every other node of this cluster before starting any of them.");
        } else {
            restoreTime(restorer, source, time(until));
        }
        out.println(
                "Deliveries, pushes, bridges, expiry and retention start paused. Resume them with 'quorummq cluster resume'.");
    }

    private void restoreTime(InstanceRestorer restorer, Path source, @Nullable Instant time) {
        var out = spec.commandLine().getOut();
        var result = restorer.restoreTime(
                source,
                time,
                indexes,
                warning -> spec.commandLine().getErr().println("warning: " + Terminal.printable(warning)));
        printRestored("state at ", result.state());
        out.println("Restore every other node of this cluster with --until "
                + result.state().taken() + " before starting any of them.");
        out.println("Add --indexes "
                + result.indexes().stream().map(String::valueOf).collect(Collectors.joining(","))
                + " there, so that they get the same state even if the directory changes.");
    }

    private void printRestored(String subject, BackupMetadata note) {
        var out = spec.commandLine().getOut();
        out.println("Restored the " + subject + note.taken() + " into "
                + home.home().directory());
        if (note.shards().size() > 1) {
            out.println("The cluster will have the " + note.shards().size() + " shards of the backup.");
        }
        out.println(
                "Not restored: etc/ with broker.xml and the certificates, the plugins in lib/, the backup schedule, and a standby site.");
    }

    private @Nullable Instant time(String text) {
        try {
            return text.equals(LATEST)
                    ? null
                    : new PointInTime(text).at(InstantSource.system().instant(), ZoneId.systemDefault());
        } catch (TypeConversionException e) {
            throw new ParameterException(spec.commandLine(), "--until " + e.getMessage() + ", or " + LATEST, e);
        }
    }
}
