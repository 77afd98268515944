/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import io.quorummq.config.Installation;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code class-archive} with options; without any the launcher does it before there is a Java process. */
@Command(
        name = "class-archive",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        description = "Build the class-data archive, which halves startup time, and print its path.")
public final class ClassArchiveCommand implements Callable<Integer> {
    @Mixin
    private HomeOption home = new HomeOption();

    @Option(names = "--client", description = "Build only the smaller archive for commands that call a node")
    private boolean isClientAlone;

    @Override
    public Integer call() throws IOException, InterruptedException {
        return new ClassArchive(Installation.ofThisProcess(), home.home())
                .maker(isClientAlone)
                .inheritIO()
                .start()
                .waitFor();
    }
}
