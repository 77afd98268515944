/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.cli.option.HomeOption;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.core.ConfigurationException;
import io.quorummq.node.restore.InstanceRestorer;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code restore} command, which restores a backup into a node of a cluster that has never been started. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class,
        description = "Restore a backup into a new instance. Create the instances with 'create', restore the same"
                + " backup into each, then start them.")
public final class RestoreCommand implements Runnable {
    @Mixin
    private HomeOption home = new HomeOption();

    @Parameters(paramLabel = "DIR", description = "Backup directory written by 'backup'")
    private Path directory = Path.of("");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        var target = home.home();
        if (!Files.exists(target.cluster())) {
            throw new ConfigurationException("no instance directory at " + target.directory()
                    + ": create one with 'quorummq create' and specify it with --home");
        }
        var note = InstanceRestorer.of(target)
                .restoreBackup(directory.toAbsolutePath().normalize());
        var out = spec.commandLine().getOut();
        out.println("Restored the backup taken at " + note.taken() + " into " + target.directory());
        if (note.shards().size() > 1) {
            out.println("The cluster will have the " + note.shards().size() + " shards of the backup.");
        }
        out.println("Restore the same backup into every other node of this cluster before starting any of them.");
    }
}
