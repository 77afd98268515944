/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import io.quorummq.cli.output.CliCommand;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.UnmatchedArgumentException;

/** The {@code help} command. For example, {@code help queue set} prints the same text as {@code queue set --help}. */
@Command(name = "help", helpCommand = true, description = "Show the help for a command, for example: help queue set")
public final class HelpCommand extends CliCommand implements Runnable {
    @Parameters(
            paramLabel = "COMMAND",
            arity = "0..*",
            description = "Command and subcommand; if omitted, all commands are listed")
    private List<String> words = new ArrayList<>();

    @Override
    public void run() {
        var command = spec.root().commandLine();
        for (var word : words) {
            var next = command.getSubcommands().get(word);
            if (next == null) {
                throw new UnmatchedArgumentException(command, List.of(word));
            }
            command = next;
        }
        command.usage(spec.commandLine().getOut());
    }
}
