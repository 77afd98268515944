/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import io.quorummq.cli.output.CliCommand;
import picocli.CommandLine.Command;

/** The {@code version} command, which prints the same text as {@code --version}. */
@Command(
        name = "version",
        mixinStandardHelpOptions = true,
        description = "Show the versions of this command and of Java.")
public final class VersionCommand extends CliCommand implements Runnable {

    @Override
    public void run() {
        spec.root().commandLine().printVersionHelp(spec.commandLine().getOut());
    }
}
