/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.cli.option.HomeOption;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliCommand;
import io.quorummq.config.LocalClusterInstances;
import io.quorummq.config.ShellQuoter;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.FileFailure;
import io.quorummq.node.restore.BrokerImport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The {@code import} command, which loads the messages of an Artemis broker into a cluster that has never been started.
 */
@Command(
        name = "import",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class,
        description = "Import the queues and messages of a stopped Artemis 2.x broker into a new cluster. Create the"
                + " cluster with 'create', run the import, then start it. The old broker's files are not"
                + " modified.")
public final class ImportCommand extends CliCommand implements Runnable {
    private final InstantSource clock;

    @Mixin
    private HomeOption home = new HomeOption();

    @Parameters(paramLabel = "DIR", description = "Instance directory or data directory of the old broker")
    private Path directory = Path.of("");

    /** Creates the command. Messages that are due after the clock's current time are counted as scheduled. */
    public ImportCommand(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public void run() {
        var out = spec.commandLine().getOut();
        try (var old = BrokerImport.of(directory.toAbsolutePath().normalize())) {
            var cluster = LocalClusterInstances.at(home.home());
            old.checkPreconditions(cluster.homes());
            out.println("Reading " + (old.bytes() >> 20) + " MB in " + directory);
            out.flush();
            var text = new ImportSummaryPrinter(old.survey(clock), old.skippedData());
            text.print(out);
            old.importInto(cluster.homes(), next -> {
                out.println("Copying " + (old.bytes() >> 20) + " MB into " + next.directory());
                out.flush();
            });
            if (cluster.elsewhere().isEmpty()) {
                out.println(cluster.homes().size() == 1 ? "Start it with" : "Start all nodes with");
            } else {
                out.println("Run the same import for " + String.join(", ", cluster.elsewhere())
                        + " before starting any node. Then start all nodes with");
            }
            cluster.homes().forEach(made -> out.println("  " + ShellQuoter.of(made.launcher()) + " run"));
        } catch (IOException e) {
            throw new ConfigurationException("cannot import " + directory + ": " + FileFailure.text(e), e);
        }
    }
}
