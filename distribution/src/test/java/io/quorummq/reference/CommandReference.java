/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.reference;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Renders the command reference from the picocli model. */
final class CommandReference {
    /** The options that are listed once, identified by the classes that declare them. */
    private static final List<OptionGroup> GROUPS = List.of(
            new OptionGroup("Instance options", Set.of("HomeOption")),
            new OptionGroup("Port options", Set.of("PortOptions")),
            new OptionGroup("Connection options", Set.of("CmqCommandSupport", "LoginOptions")),
            new OptionGroup("Message options", Set.of("MessageOptions")),
            new OptionGroup("List options", Set.of("ListOptions")),
            new OptionGroup("Selection options", Set.of("SelectionOptions")),
            new OptionGroup("Move options", Set.of("MoveOptions")));

    /** An argument is described once if at least this many commands describe it alike. */
    private static final int COMMON_USES_MIN = 3;

    private static final String COMMON_LINK = "[common arguments](#common-arguments)";

    private final List<CommandSpec> commands;
    private final Map<OptionGroup, List<OptionSpec>> groupOptions;
    /** The common arguments by their labels. */
    private final Map<String, ArgSpec> common = new TreeMap<>();

    CommandReference(CommandLine root) {
        commands = descendants(root.getCommandSpec()).toList();
        groupOptions = GROUPS.stream().collect(Collectors.toMap(group -> group, this::allOptions));
        commands.stream()
                .flatMap(command -> arguments(command).stream())
                .collect(Collectors.groupingBy(
                        argument -> label(argument) + " " + description(argument), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .filter(uses -> uses.size() >= COMMON_USES_MIN)
                .sorted(Comparator.comparingInt(uses -> -uses.size()))
                .forEach(uses -> common.putIfAbsent(label(uses.get(0)), uses.get(0)));
    }

    Map<String, String> sections() {
        return Map.of(
                "shared-options",
                GROUPS.stream().map(this::render).collect(Collectors.joining("\n")) + "\n### Common arguments\n\n"
                        + table(List.copyOf(common.values())),
                "commands",
                commands.stream().map(this::render).collect(Collectors.joining("\n")));
    }

    private static Stream<CommandSpec> descendants(CommandSpec parent) {
        return new TreeMap<>(parent.subcommands())
                .values().stream()
                        .map(CommandLine::getCommandSpec)
                        .distinct()
                        .filter(command -> !command.usageMessage().hidden())
                        .flatMap(command -> Stream.concat(Stream.of(command), descendants(command)));
    }

    private String render(OptionGroup group) {
        return "### " + group.title() + "\n\n" + table(groupOptions.get(group));
    }

    private String render(CommandSpec command) {
        var name = command.qualifiedName().substring("quorummq ".length());
        var usage = command.usageMessage();
        var heading = (name.contains(" ") ? "#### " : "### ") + name + "\n\n";
        var description = (Markdown.sentence(usage.description()) + " " + Markdown.sentence(usage.footer())).strip();
        if (!command.subcommands().isEmpty() && !(command.userObject() instanceof Callable)) {
            return heading + description + "\n";
        }
        var own = arguments(command).stream()
                .filter(argument -> !isCommon(argument))
                .toList();
        return heading + description + "\n\n" + synopsis(command) + "\n" + (own.isEmpty() ? "" : "\n" + table(own));
    }

    private List<OptionGroup> groups(CommandSpec command) {
        return GROUPS.stream()
                .filter(group -> group.optionsOf(command).size()
                        == groupOptions.get(group).size())
                .toList();
    }

    /** Returns the arguments of a command that are not in one of its groups. */
    private List<ArgSpec> arguments(CommandSpec command) {
        var arguments = new ArrayList<ArgSpec>(command.positionalParameters());
        arguments.addAll(options(command));
        groups(command).forEach(group -> arguments.removeAll(group.optionsOf(command)));
        arguments.removeIf(ArgSpec::hidden);
        return arguments;
    }

    private boolean isCommon(ArgSpec argument) {
        var shared = common.get(label(argument));
        return shared != null && description(shared).equals(description(argument));
    }

    private List<OptionSpec> allOptions(OptionGroup group) {
        return commands.stream()
                .map(group::optionsOf)
                .filter(options -> !options.isEmpty())
                .max(Comparator.comparingInt(List::size))
                .orElseThrow(() -> new AssertionError("No command has the options of " + group));
    }

    private static List<OptionSpec> options(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
                .sorted(Comparator.comparing(OptionSpec::longestName))
                .toList();
    }

    private String synopsis(CommandSpec command) {
        var words = new ArrayList<>(List.of(command.qualifiedName()));
        var links =
                new ArrayList<>(groups(command).stream().map(OptionGroup::link).toList());
        var hasOtherOptions = false;
        for (var argument : arguments(command)) {
            var isRequired = argument.required() && argument.group() == null;
            if (isRequired || argument.isPositional() || isCommon(argument)) {
                words.add(isRequired ? label(argument) : "[" + label(argument) + "]");
            } else {
                hasOtherOptions = true;
            }
        }
        if (hasOtherOptions) {
            words.add("[OPTIONS]");
        }
        if (arguments(command).stream().anyMatch(argument -> argument.isOption() && isCommon(argument))) {
            links.add(COMMON_LINK);
        }
        return Markdown.code(String.join(" ", words)) + (links.isEmpty() ? "" : " with " + String.join(", ", links));
    }

    private static String table(List<? extends ArgSpec> arguments) {
        return Markdown.table(
                List.of("Argument", "Description"),
                arguments.stream()
                        .map(argument -> List.of(Markdown.code(label(argument)), description(argument)))
                        .toList());
    }

    private static String label(ArgSpec argument) {
        var label = argument.paramLabel();
        var value = argument.isMultiValue() && !label.endsWith("...") ? label + "..." : label;
        if (argument instanceof OptionSpec option) {
            var names = String.join(", ", option.names());
            if (option.arity().max() == 0) {
                return names;
            }
            return names + (option.arity().min() == 0 ? " [" + value + "]" : " " + value);
        }
        return value;
    }

    /** Adds the declared default unless the text states it. Initial field values may depend on the machine. */
    private static String description(ArgSpec argument) {
        var text = Markdown.sentence(argument.description());
        var value = argument.defaultValue();
        return value == null || (text.contains("default") && text.contains(value))
                ? text
                : text + " Default: " + Markdown.code(value) + ".";
    }

    private record OptionGroup(String title, Set<String> classes) {
        List<OptionSpec> optionsOf(CommandSpec command) {
            return options(command).stream()
                    .filter(option -> option.userObject() instanceof Field field
                            && classes.contains(field.getDeclaringClass().getSimpleName()))
                    .toList();
        }

        String link() {
            var text = title.toLowerCase(Locale.ROOT);
            return "[" + text + "](#" + text.replace(' ', '-') + ")";
        }
    }
}
