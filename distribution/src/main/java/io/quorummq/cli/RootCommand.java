/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliCommand;
import io.quorummq.cli.output.CliErrorHandler;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The top-level command. {@code Main} registers its subcommands. */
@Command(
        name = "quorummq",
        description = "A replicated message broker for JMS, AMQP 1.0, REST and the CMQ API.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class,
        commandListHeading = "",
        footerHeading = "%n",
        footer = {
            "Examples:",
            "  quorummq run",
            "  quorummq queue create orders retentionSeconds=7d",
            "  quorummq send orders hello",
            "  quorummq receive orders --delete --follow",
            "",
            "Exit codes: 0 success, 1 failure, 2 invalid usage or configuration.",
            "Environment: QUORUMMQ_SECRET_ID and QUORUMMQ_SECRET_KEY (credential), QUORUMMQ_HOME,",
            "QUORUMMQ_JAVA_OPTS, and variables such as QUORUMMQ_CORE_PORT for the properties of" + " broker.xml."
        })
public final class RootCommand extends CliCommand implements Runnable {

    /**
     * Returns a parser for the given arguments that contains only the requested command. Introspecting the options of
     * all commands would double the run time of a single command.
     */
    public static CommandLine commandLine(List<String> words, Map<String, Supplier<Object>> commands) {
        var named = words.isEmpty() ? null : commands.get(words.get(0));
        var command = named == null ? null : named.get();
        if (command == null || commandAnnotation(command).helpCommand()) {
            return commandLine(commands.values().stream().map(Supplier::get).toArray());
        }
        return configured(new CommandLine(new RootCommand())
                .addSubcommand(parser(command, words.size() > 1 ? words.get(1) : "")));
    }

    /** Returns a parser with the given subcommands and QuorumMQ's error handling. */
    public static CommandLine commandLine(Object... commands) {
        var line = new CommandLine(new RootCommand());
        for (var command : commands) {
            line.addSubcommand(parser(command, ""));
        }
        return configured(line);
    }

    /**
     * Returns the parser for one command. If the command declares {@code addMethodSubcommands = false}, only the named
     * subcommand is added, or all subcommands if none has that name.
     */
    public static CommandLine parser(Object command, String subcommand) {
        var line = new CommandLine(command);
        if (!commandAnnotation(command).addMethodSubcommands()) {
            var all = CommandLine.getCommandMethods(command.getClass(), null);
            var named = all.stream()
                    .filter(method -> method.getAnnotation(Command.class).name().equals(subcommand))
                    .toList();
            for (var method : named.isEmpty() ? all : named) {
                line.addSubcommand(method);
            }
        }
        return line;
    }

    private static Command commandAnnotation(Object command) {
        return command.getClass().getAnnotation(Command.class);
    }

    private static CommandLine configured(CommandLine line) {
        // Disable argument files, because a message body may begin with @.
        line.setExpandAtFiles(false);
        line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroups::render);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        return line.setParameterExceptionHandler(CliErrorHandler::handleUsageError)
                .setExecutionExceptionHandler(CliErrorHandler::handleExecutionError);
    }

    @Override
    public void run() {
        throw usageError("missing command");
    }
}
