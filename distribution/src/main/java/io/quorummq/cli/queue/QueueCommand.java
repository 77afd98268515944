/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.client.AttributePrinter;
import io.quorummq.cli.client.CmqCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.client.DeletionConfirmation;
import io.quorummq.cli.client.ListOptions;
import io.quorummq.cli.option.NonBlankConverter;
import io.quorummq.cli.option.PointInTime;
import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.output.JsonPrinter;
import io.quorummq.cli.output.ListingReport;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.rest.action.RetryPolicyMembers;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code queue} commands, which manage the queues and messages of a running node. */
@Command(
        name = "queue",
        addMethodSubcommands = false,
        mixinStandardHelpOptions = true,
        description = "List and change queues of a running node; browse, move and purge their messages.")
public final class QueueCommand extends CmqCommand implements Runnable {
    private static final String ATTRIBUTES =
            "Attributes: retentionSeconds, maxMessages, maxMessageBytes, visibilityTimeout, waitSeconds, rewindSeconds, trace,"
                    + " orderedGroups, ackTimeoutSeconds, maxReceiveCount, deadLetterPolicy.queue, retryDelayMillis, retryMultiplier,"
                    + " maxRetryDelayMillis, retryJitter, deadLetterPolicy, defaultDelaySeconds, timedDeduplication,"
                    + " contentDeduplication, groupDeduplication, groupBatches, lateDeletes, plainLeases, tags (a JSON object),"
                    + " or their CMQ names; values may have units, as in 7d"
                    + " or 1MB, and the value none removes an attribute";

    private final ConfirmationPrompt consent;

    /** Creates the command with the options that all its subcommands share. */
    public QueueCommand(CmqCommandSupport commands) {
        this(commands, ConfirmationPrompt.ofTerminal());
    }

    public QueueCommand(CmqCommandSupport commands, ConfirmationPrompt consent) {
        super(commands);
        this.consent = consent;
    }

    @Override
    public void run() {
        throw usageError(
                "missing subcommand for queue: list, show, create, set, delete, clear, rewind, browse,"
                        + " tail, consumers, pause, resume, dead-letters, move, redrive, purge, moves, cancel, export or import");
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "List queues with their message counts. If the output is piped, print only their names.")
    int list(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "WORD",
                            description = "Show only queues whose name contains this text")
                    @Nullable
                    String word,
            @Option(
                            names = "--sort",
                            paramLabel = "BY",
                            defaultValue = "name",
                            description = "Sort by name (default), or in descending order by messages,"
                                    + " oldest, consumers or deadLettered")
                    String sort,
            @Mixin ListOptions list) {
        return list.print(
                commands, spec, ListingReport.QUEUES, Map.of("searchWord", word == null ? "" : word, "sort", sort));
    }

    @Command(
            name = "show",
            mixinStandardHelpOptions = true,
            description =
                    "Show a queue's attributes, counts and retry policy, where its messages went, and when its next delayed message is due.")
    int show(
            @Parameters(paramLabel = "QUEUE", description = "Queue name") String queue,
            @Option(names = "--json", description = "Print a JSON object") boolean json) {
        return commands.run(spec, (client, out) -> {
            var description = new NamedQueueClient(client, queue).describe();
            var balance = new NamedQueueClient(client, queue).balance();
            if (json) {
                var members = new LinkedHashMap<>(description.members());
                balance.ifPresent(found -> members.put("balance", found.members()));
                JsonPrinter.print(out, members);
            } else {
                var members = new LinkedHashMap<>(description.members());
                members.remove("unlimited");
                var retries = members.remove(RetryPolicyMembers.NAME);
                AttributePrinter.print(commands.terminal(), out, members, description::isUnlimited);
                description
                        .nextDelayed()
                        .ifPresent(due -> out.println("next delayed message " + commands.until(due) + ", at " + due));
                if (retries instanceof Map<?, ?> policy) {
                    AttributePrinter.printRetryPolicy(out, policy);
                }
                balance.ifPresent(found -> printBalance(out, found));
            }
        });
    }

    private static void printBalance(PrintWriter out, ResponseRow balance) {
        var lines = new LinkedHashMap<String, Object>();
        lines.put("balance.initial", balance.number("initial") + " when the leader started");
        lines.put("balance.entered", balance.number("entered"));
        balance.rows("left")
                .forEach(end -> lines.put(
                        "balance." + Terminal.printable(end.text("reason")),
                        end.number("count") + " " + end.text("description")));
        lines.put("balance.held", balance.number("held"));
        if (balance.number("difference") != 0) {
            lines.put("balance.difference", balance.number("difference") + " changing state or unaccounted for");
        }
        AttributePrinter.print(out, lines, name -> false);
    }

    @Command(
            name = "create",
            mixinStandardHelpOptions = true,
            description = "Create a queue and print its ID. It has only the limits that are given.")
    int create(
            @Parameters(index = "0", paramLabel = "QUEUE", description = "Queue name") String queue,
            @Parameters(index = "1..*", arity = "0..*", paramLabel = "NAME=VALUE", description = ATTRIBUTES) @Nullable
                    List<String> attributes) {
        var known = QueueAttributeParser.parse(
                spec.subcommands().getOrDefault("create", spec.commandLine()),
                attributes == null ? List.of() : attributes);
        return commands.run(
                spec,
                (client, out) -> out.println(client.createQueue(queue, known).join()));
    }

    @Command(
            name = "set",
            mixinStandardHelpOptions = true,
            description = "Change attributes of a queue, or of all queues that have a given value.")
    int set(
            @Parameters(index = "0", arity = "0..1", paramLabel = "QUEUE", description = "Queue name") @Nullable
                    String queue,
            @Parameters(index = "1..*", arity = "0..*", paramLabel = "NAME=VALUE", description = ATTRIBUTES) @Nullable
                    List<String> attributes,
            @Mixin QueueSetOptions options) {
        var words = Stream.concat(
                Stream.ofNullable(queue), Stream.ofNullable(attributes).flatMap(List::stream));
        return options.set(commands, spec, words.toList(), consent);
    }

    @Command(name = "delete", mixinStandardHelpOptions = true, description = "Delete a queue and its messages.")
    int delete(
            @Parameters(paramLabel = "QUEUE", description = "Queue name") String queue,
            @Mixin DeletionConfirmation confirmation) {
        return commands.run(spec, (client, out) -> {
            confirmation.require(commands.terminal(), consent, "the queue " + queue + " and its messages");
            new NamedQueueClient(client, queue).delete();
        });
    }

    @Command(
            name = "rewind",
            mixinStandardHelpOptions = true,
            description = "Redeliver the messages produced since a given time, even if they have been consumed.")
    int rewind(
            @Parameters(
                            paramLabel = "QUEUE",
                            description = "Queue name; the queue retains consumed messages for its rewindSeconds")
                    String queue,
            @Option(names = "--to", required = true, paramLabel = "TIME", description = PointInTime.FORMS) String time,
            @Option(
                            names = "--dry-run",
                            description = "Show which messages would be redelivered and the queue's consumers,"
                                    + " without rewinding")
                    boolean isDry) {
        var at = commands.time(spec.subcommands().getOrDefault("rewind", spec.commandLine()), "--to", time);
        return commands.run(spec, (client, out) -> RewindRunner.print(out, client, queue, at, isDry));
    }

    @Command(name = "clear", mixinStandardHelpOptions = true, description = "Delete a queue's messages.")
    int clear(
            @Parameters(paramLabel = "QUEUE", description = "Queue name") String queue,
            @Mixin DeletionConfirmation confirmation) {
        return commands.run(spec, (client, out) -> {
            confirmation.require(commands.terminal(), consent, "all messages of " + queue);
            new NamedQueueClient(client, queue).clear();
        });
    }

    @Command(
            name = "browse",
            mixinStandardHelpOptions = true,
            description = "Find and show messages of a queue without consuming them.")
    int browse(
            @Parameters(index = "0", paramLabel = "QUEUE", description = "Queue name") String queue,
            @Mixin BrowseOptions browse) {
        return commands.run(spec, (client, out) -> browse.print(commands, client, queue, spec.commandLine()));
    }

    @Command(
            name = "tail",
            mixinStandardHelpOptions = true,
            description = "Show the messages that arrive in a queue from now on, without consuming them.")
    int tail(@Parameters(paramLabel = "QUEUE", description = "Queue name") String queue, @Mixin TailOptions tail) {
        return tail.follow(commands, spec, "TailQueue", Map.of("queueName", queue));
    }

    @Command(
            name = "consumers",
            mixinStandardHelpOptions = true,
            description = "List a queue's consumers and the HTTP clients that hold leases, or close a consumer.")
    int consumers(
            @Parameters(index = "0", paramLabel = "QUEUE", description = "Queue name") String queue,
            @Option(
                            names = "--close",
                            paramLabel = "ID",
                            description = "Close the consumer with this ID and redeliver its messages; except for"
                                    + " AMQP, this closes its whole connection")
                    @Nullable
                    String id,
            @Mixin ListOptions list) {
        if (id == null) {
            return list.print(commands, spec, ListingReport.CONSUMERS, Map.of("queueName", queue));
        }
        var parameters = Map.of("queueName", queue, "consumerId", id);
        return commands.run(spec, (client, out) -> {
            var closed = client.callAndWait("CloseConsumer", parameters);
            out.println(Terminal.printable("closed the consumer of " + closed.text("user") + " from "
                    + closed.text("remoteAddress") + (closed.is("connectionClosed") ? " and its connection" : "")));
        });
    }

    @Command(
            name = "pause",
            mixinStandardHelpOptions = true,
            description = "Stop delivering a queue's messages to all consumers. Producers can still send.")
    int pause(@Parameters(paramLabel = "QUEUE", description = "Queue name") String queue) {
        return commands.run(spec, (client, out) -> client.callAndWait("PauseQueue", Map.of("queueName", queue)));
    }

    @Command(name = "resume", mixinStandardHelpOptions = true, description = "Deliver a paused queue's messages again.")
    int resume(@Parameters(paramLabel = "QUEUE", description = "Queue name") String queue) {
        return commands.run(spec, (client, out) -> client.callAndWait("ResumeQueue", Map.of("queueName", queue)));
    }

    @Command(
            name = "dead-letters",
            mixinStandardHelpOptions = true,
            description = "List dead letters grouped by current queue, source queue and reason.")
    int deadLetters(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "WORD",
                            description = "Show only entries whose queue, source or reason contains this text")
                    @Nullable
                    String word,
            @Mixin ListOptions list) {
        return list.search(commands, spec, ListingReport.DEAD_LETTERS, word);
    }

    @Command(
            name = "move",
            mixinStandardHelpOptions = true,
            description =
                    "Move messages to another queue, each exactly once. With a new body or properties, the target may be the same queue.")
    int move(
            @Parameters(index = "0", paramLabel = "QUEUE", description = "Source queue") String queue,
            @Parameters(
                            index = "1",
                            paramLabel = "TARGET",
                            converter = NonBlankConverter.class,
                            description = "Target queue")
                    String target,
            @Mixin MoveOptions options,
            @Mixin EditOptions edit)
            throws IOException {
        return options.move(commands, spec, queue, target, edit.parameters(spec.commandLine()));
    }

    @Command(
            name = "redrive",
            mixinStandardHelpOptions = true,
            description = "Move dead letters back to their source queues, each exactly once.")
    int redrive(
            @Parameters(index = "0", paramLabel = "QUEUE", description = "Dead-letter queue, such as DLQ") String queue,
            @Mixin MoveOptions options,
            @Mixin EditOptions edit)
            throws IOException {
        return options.move(commands, spec, queue, null, edit.parameters(spec.commandLine()));
    }

    @Command(
            name = "purge",
            mixinStandardHelpOptions = true,
            description = "Delete all messages of a queue, or the selected ones, and print how many were" + " deleted.")
    int purge(
            @Parameters(index = "0", paramLabel = "QUEUE", description = "Queue name") String queue,
            @Option(names = "--yes", description = "Do not ask for confirmation") boolean yes,
            @Mixin MoveOptions options) {
        return options.purge(commands, spec, queue, yes ? question -> Optional.of(true) : consent);
    }

    @Command(name = "moves", mixinStandardHelpOptions = true, description = "List running and recently finished moves.")
    int moves(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "WORD",
                            description = "Show only moves whose queue name contains this text")
                    @Nullable
                    String word,
            @Mixin ListOptions list) {
        return list.search(commands, spec, ListingReport.MOVES, word);
    }

    @Command(
            name = "cancel",
            mixinStandardHelpOptions = true,
            description = "Cancel a move. Messages that were already moved are not moved back.")
    int cancel(@Parameters(paramLabel = "MOVE", description = "ID of the move, as listed by 'queue moves'") String id) {
        return commands.run(spec, (client, out) -> {
            var move = client.callAndWait("CancelMove", Map.of("moveId", id));
            out.println(move.text("state") + ": " + MoveProgress.counts(move));
        });
    }

    @Command(
            name = "export",
            mixinStandardHelpOptions = true,
            description = "Write messages to a file of JSON Lines without consuming them.")
    int export(
            @Parameters(index = "0", paramLabel = "QUEUE", description = "Queue name") String queue,
            @Parameters(
                            index = "1",
                            paramLabel = "FILE",
                            description = "File to create; it must not exist. -: standard output")
                    Path file,
            @Mixin SelectionOptions selection) {
        var parameters = selection.of(commands, spec.commandLine(), queue);
        var err = spec.commandLine().getErr();
        return commands.run(
                spec,
                (client, out) -> err.println(new MessageFile(client, file)
                        .export(new SearchRunner(client, commands.terminal(), err), parameters)));
    }

    @Command(
            name = "import",
            mixinStandardHelpOptions = true,
            description =
                    "Store the messages of an exported file in a queue. Repeating the command continues an interrupted import.")
    int importFile(
            @Parameters(index = "0", paramLabel = "QUEUE", description = "Queue name") String queue,
            @Parameters(index = "1", paramLabel = "FILE", description = "File of JSON Lines; -: standard input")
                    Path file,
            @Option(
                            names = "--import-id",
                            paramLabel = "ID",
                            defaultValue = "",
                            description = "Tells this import from others (default: the first line of the file does)")
                    String id) {
        var err = spec.commandLine().getErr();
        Consumer<String> status =
                text -> err.append(commands.terminal().showsErrors() ? Terminal.CLEAR_LINE + text : "")
                        .flush();
        return commands.run(spec, (client, out) -> {
            String summary;
            try {
                summary = new MessageFile(client, file).importInto(Map.of("queueName", queue, "importId", id), status);
            } finally {
                status.accept("");
            }
            out.println(summary);
        });
    }
}
