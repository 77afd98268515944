/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The {@code version} command, which prints the same text as {@code --version}. */
@Command(
        name = "version",
        mixinStandardHelpOptions = true,
        description = "Show the versions of this command and of Java.")
public final class VersionCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        spec.root().commandLine().printVersionHelp(spec.commandLine().getOut());
    }
}
