/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code queue list|show|create|set|delete|clear|rewind}: the queues of a running node. */
@Command(
        name = "queue",
        addMethodSubcommands = false,
        mixinStandardHelpOptions = true,
        description = "List, show, create, change, delete, clear and rewind queues of a running node.")
public final class QueueCommand implements Runnable {
    private static final Listing QUEUES = new Listing("ListQueue", "queueList");
    private static final String ATTRIBUTES =
            "attributes by their CMQ names, in any letter case: maxMsgHeapNum, pollingWaitSeconds, visibilityTimeout,"
                    + " maxMsgSize, msgRetentionSeconds, rewindSeconds, trace, deadLetterPolicy; the value none takes one away";

    @Mixin
    private CmqCommands commands;

    @Spec
    @SuppressWarnings("NullAway.Init") // set before any command runs
    private CommandSpec spec;

    private final AgeCheck ages;

    /** The options are shared by all sub-commands. */
    public QueueCommand(CmqCommands commands) {
        this(commands, Consent.ofTerminal());
    }

    QueueCommand(CmqCommands commands, Consent consent) {
        this.commands = commands;
        this.ages = new AgeCheck(consent);
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "queue needs a command: list, show, create, set, delete, clear or rewind");
    }

    @Command(name = "list", mixinStandardHelpOptions = true, description = "List queues.")
    int list(
            @Parameters(arity = "0..1", paramLabel = "WORD", description = "only queues whose name contains it")
                    @Nullable
                    String word,
            @Option(names = "--json", description = "as a JSON array") boolean json) {
        return commands.run(spec, (client, out) -> {
            var queues = QUEUES.all(client, Map.of("searchWord", word == null ? "" : word));
            if (json) {
                JsonOut.print(out, queues);
            } else {
                queues.forEach(queue -> out.println(queue.get("queueName")));
            }
        });
    }

    @Command(
            name = "show",
            mixinStandardHelpOptions = true,
            description = "Show a queue's attributes and counts, and when its next delayed message is due.")
    int show(
            @Parameters(paramLabel = "QUEUE", description = "its name") String queue,
            @Option(names = "--json", description = "as a JSON object") boolean json) {
        return commands.run(spec, (client, out) -> {
            var description = client.queueAttributes(queue).join();
            if (json) {
                JsonOut.print(out, description.members());
            } else {
                var members = new LinkedHashMap<>(description.members());
                members.remove("unlimited");
                AttributeText.print(out, members, description::isUnlimited);
                description
                        .nextDelayed()
                        .ifPresent(due -> out.println("next delayed message " + commands.until(due) + ", at " + due));
            }
        });
    }

    @Command(name = "create", mixinStandardHelpOptions = true, description = "Create a queue and print its id.")
    int create(
            @Parameters(index = "0", paramLabel = "QUEUE", description = "its name") String queue,
            @Parameters(index = "1..*", arity = "0..*", paramLabel = "NAME=VALUE", description = ATTRIBUTES) @Nullable
                    List<String> attributes) {
        var known = QueueAttributeNames.parse(
                spec.subcommands().getOrDefault("create", spec.commandLine()),
                attributes == null ? List.of() : attributes);
        return commands.run(
                spec,
                (client, out) -> out.println(client.createQueue(queue, known).join()));
    }

    @Command(name = "set", mixinStandardHelpOptions = true, description = "Change attributes of a queue.")
    int set(
            @Parameters(index = "0", paramLabel = "QUEUE", description = "its name") String queue,
            @Parameters(index = "1..*", arity = "0..*", paramLabel = "NAME=VALUE", description = ATTRIBUTES) @Nullable
                    List<String> attributes,
            @Option(
                            names = "--no-limits",
                            description =
                                    "take away those of maxMsgHeapNum, maxMsgSize and msgRetentionSeconds that are not"
                                            + " given")
                    boolean noLimits,
            @Option(names = "--yes", description = "do not ask when messages are too old for the new attributes")
                    boolean yes) {
        var changes = QueueAttributeNames.parseChanges(
                spec.subcommands().getOrDefault("set", spec.commandLine()),
                attributes == null ? List.of() : attributes,
                noLimits);
        return commands.run(spec, (client, out) -> {
            if (!yes) {
                ages.check(client, queue, changes, spec.commandLine().getErr());
            }
            client.setQueueAttributes(queue, changes).join();
        });
    }

    @Command(name = "delete", mixinStandardHelpOptions = true, description = "Delete a queue and its messages.")
    int delete(@Parameters(paramLabel = "QUEUE", description = "its name") String queue) {
        return commands.run(spec, (client, out) -> client.deleteQueue(queue).join());
    }

    @Command(
            name = "rewind",
            mixinStandardHelpOptions = true,
            description = "Have the messages come again that were produced since a time, whoever consumed them.")
    int rewind(
            @Parameters(paramLabel = "QUEUE", description = "its name; it keeps messages for its rewindSeconds")
                    String queue,
            @Option(names = "--to", required = true, paramLabel = "TIME", description = PointInTime.FORMS) String time,
            @Option(
                            names = "--dry-run",
                            description = "only say what would come again, and who receives from the queue")
                    boolean isDry) {
        var at = commands.time(spec.subcommands().getOrDefault("rewind", spec.commandLine()), "--to", time);
        return commands.run(spec, (client, out) -> RewindText.print(out, client, queue, at, isDry));
    }

    @Command(name = "clear", mixinStandardHelpOptions = true, description = "Delete a queue's messages.")
    int clear(@Parameters(paramLabel = "QUEUE", description = "its name") String queue) {
        return commands.run(spec, (client, out) -> client.clearQueue(queue).join());
    }
}
