/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The one command; {@code Main} lists its sub-commands. */
@Command(
        name = "quorummq",
        description = "A message broker for JMS, AMQP 1.0 and the CMQ HTTP API.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        footerHeading = "%n",
        footer = {
            "Exit codes: 0 success, 1 failure, 2 invalid usage or configuration.",
            "Environment: QUORUMMQ_SECRET_ID and QUORUMMQ_SECRET_KEY (credential), QUORUMMQ_HOME,",
            "QUORUMMQ_JAVA_OPTS, and variables such as QUORUMMQ_CORE_PORT for the properties of" + " broker.xml."
        })
public final class QuorumMq implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** The parser of these words, without the commands that they do not ask for: reading what all take would double the time of one. */
    public static CommandLine commandLine(List<String> words, Map<String, Supplier<Object>> commands) {
        var named = words.isEmpty() ? null : commands.get(words.get(0));
        var command = named == null ? null : named.get();
        if (command == null || about(command).helpCommand()) {
            return commandLine(commands.values().stream().map(Supplier::get).toArray());
        }
        return configured(
                new CommandLine(new QuorumMq()).addSubcommand(parser(command, words.size() > 1 ? words.get(1) : "")));
    }

    /** The parser of a command line with these sub-commands, with our way to tell errors. */
    public static CommandLine commandLine(Object... commands) {
        var line = new CommandLine(new QuorumMq());
        for (var command : commands) {
            line.addSubcommand(parser(command, ""));
        }
        return configured(line);
    }

    /** A command that says {@code addMethodSubcommands = false} gets the one of this name, or all if it has none such. */
    static CommandLine parser(Object command, String subcommand) {
        var line = new CommandLine(command);
        if (!about(command).addMethodSubcommands()) {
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

    private static Command about(Object command) {
        return command.getClass().getAnnotation(Command.class);
    }

    private static CommandLine configured(CommandLine line) {
        // the text of a message may begin with @
        line.setExpandAtFiles(false);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        return line.setParameterExceptionHandler(Errors::ofUsage).setExecutionExceptionHandler(Errors::ofExecution);
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing command");
    }
}
