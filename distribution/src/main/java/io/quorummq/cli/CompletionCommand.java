/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliCommand;
import picocli.AutoComplete;
import picocli.CommandLine.Command;

/** The {@code completion} command, which prints a shell completion script for all commands and options. */
@Command(
        name = "completion",
        helpCommand = true,
        description = "Print a completion script for bash and zsh: source <(quorummq completion)",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class)
public final class CompletionCommand extends CliCommand implements Runnable {

    @Override
    public void run() {
        var root = spec.root().commandLine();
        spec.commandLine().getOut().println(AutoComplete.bash(root.getCommandName(), root));
    }
}
