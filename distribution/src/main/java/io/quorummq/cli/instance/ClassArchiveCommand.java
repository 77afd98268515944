/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.cli.option.HomeOption;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.config.InstallationDirectory;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code class-archive} command, which builds the JVM class-data archive that shortens startup by calling the
 * launcher script. This class runs only if options are given. Without options, the launcher script handles it before
 * any JVM starts.
 */
@Command(
        name = "class-archive",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class,
        description = "Build the class-data archive, which halves startup time, and print its path.")
public final class ClassArchiveCommand implements Callable<Integer> {
    @Mixin
    private HomeOption home = new HomeOption();

    @Option(names = "--client", description = "Build only the smaller archive for commands that call a node")
    private boolean isClientAlone;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var script = InstallationDirectory.ofThisProcess().directory().resolve("bin/quorummq");
        var launcher = new ProcessBuilder(script.toString(), "class-archive");
        if (isClientAlone) {
            launcher.command().add("--client");
        }
        launcher.environment().put("QUORUMMQ_HOME", home.home().directory().toString());
        return launcher.inheritIO().start().waitFor();
    }
}
