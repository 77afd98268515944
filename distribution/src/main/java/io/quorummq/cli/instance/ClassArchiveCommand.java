/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.cli.option.HomeOption;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliCommand;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code class-archive} command, which builds the JVM class-data archives that shorten startup. */
@Command(
        name = "class-archive",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class,
        description = "Build the class-data archive, which halves startup time, and print its path.")
public final class ClassArchiveCommand extends CliCommand implements Callable<Integer> {
    /** The launcher evaluates this option, when it chooses the directory of the archives. */
    @Mixin
    @SuppressWarnings("unused")
    private HomeOption home = new HomeOption();

    @Option(names = "--client", description = "Build only the smaller archive for commands that call a node")
    private boolean isClientAlone;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var err = spec.commandLine().getErr();
        var client = new ClassArchive(true, err).build();
        spec.commandLine().getOut().println(isClientAlone ? client : new ClassArchive(false, err).build());
        return 0;
    }
}
