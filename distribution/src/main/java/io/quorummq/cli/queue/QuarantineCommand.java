/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.client.CmqCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.option.PositiveIntConverter;
import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.output.JsonPrinter;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cli.output.TextTable;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.core.CmqError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The {@code quarantine} commands, which manage the stored messages that the broker cannot read. */
@Command(
        name = "quarantine",
        addMethodSubcommands = false,
        mixinStandardHelpOptions = true,
        description = "List, export, retry and discard the messages of a queue that cannot be read.")
public final class QuarantineCommand extends CmqCommand implements Runnable {
    private static final String QUEUE = "Queue name, as shown by 'cluster status'";
    private static final int PAGE_MESSAGES_MAX = 100;

    private final ConfirmationPrompt consent;

    public QuarantineCommand(CmqCommandSupport commands, ConfirmationPrompt consent) {
        super(commands);
        this.consent = consent;
    }

    @Override
    public void run() {
        throw usageError("missing subcommand for quarantine: list, export, retry or discard");
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "List the quarantined messages of a queue, and why they cannot be read.")
    int list(
            @Parameters(paramLabel = "QUEUE", description = QUEUE) String queue,
            @Option(names = "--after", paramLabel = "ID", description = "Start after the message with this ID")
                    long after,
            @Option(
                            names = "--limit",
                            paramLabel = "N",
                            defaultValue = "100",
                            converter = PositiveIntConverter.class,
                            description = "Maximum number of messages to show (default: 100)")
                    int limit,
            @Option(names = "--json", description = "Print a JSON array") boolean json) {
        return commands.run(spec, (client, out) -> {
            var messages = fetch(client, queue, after, limit);
            if (json) {
                JsonPrinter.print(
                        out, messages.stream().map(ResponseRow::members).toList());
                return;
            }
            var rows = new ArrayList<>(List.of(List.of("ID", "FORMAT", "BYTES", "REASON")));
            for (var message : messages) {
                rows.add(Stream.of("msgId", "format", "size", "reason")
                        .map(member -> Terminal.printable(message.text(member)))
                        .toList());
            }
            new TextTable(rows).lines(column -> column == 2).forEach(out::println);
        });
    }

    private List<ResponseRow> fetch(CmqClient client, String queue, long after, int limit) {
        var messages = new ArrayList<ResponseRow>();
        var last = Long.toString(after);
        while (messages.size() < limit) {
            var wanted = Math.min(PAGE_MESSAGES_MAX, limit - messages.size());
            var page = call(client, "ListQuarantined", queue, Map.of("afterKey", last, "limit", wanted));
            messages.addAll(page.rows("msgList"));
            if (page.number("totalCount") <= wanted) {
                return messages;
            }
            last = messages.getLast().text("msgId");
        }
        spec.commandLine().getErr().println("there are more messages: use --after " + last);
        return messages;
    }

    @Command(
            name = "export",
            mixinStandardHelpOptions = true,
            description = "Write the stored bytes of a quarantined message to a new file.")
    int export(
            @Parameters(index = "0", paramLabel = "QUEUE", description = QUEUE) String queue,
            @Parameters(index = "1", paramLabel = "ID", description = "Message ID") long id,
            @Parameters(index = "2", paramLabel = "FILE", description = "File to create; it must not exist") Path file,
            @Option(names = "--json", description = "Print the result as a JSON object") boolean json) {
        return commands.run(spec, (client, out) -> {
            var message = CompleteFile.write(file, partial -> download(client, queue, id, partial));
            if (json) {
                JsonPrinter.print(out, message);
            } else {
                out.println(message.get("size") + " bytes in format " + message.get("format") + " exported");
            }
        });
    }

    private Map<String, Object> download(CmqClient client, String queue, long id, Path file) throws IOException {
        while (true) {
            var chunk = call(client, "ExportQuarantined", queue, Map.of("msgId", id, "offset", Files.size(file)));
            var bytes = Base64.getDecoder().decode(chunk.text("data"));
            Files.write(file, bytes, StandardOpenOption.APPEND);
            if (Files.size(file) == chunk.number("size")) {
                var message = new LinkedHashMap<>(chunk.members());
                message.remove("data");
                return message;
            }
            if (bytes.length == 0) {
                throw new IOException("message %d ended after %d of %d bytes; nothing was exported"
                        .formatted(id, Files.size(file), chunk.number("size")));
            }
        }
    }

    @Command(
            name = "retry",
            mixinStandardHelpOptions = true,
            description = "Decode quarantined messages again, and append the readable ones to their queue.")
    int retry(@Mixin Selection selection) {
        selection.validate(spec);
        return change("RetryQuarantined", selection, "returned to the queue");
    }

    @Command(name = "discard", mixinStandardHelpOptions = true, description = "Delete quarantined messages.")
    int discard(
            @Mixin Selection selection,
            @Option(names = "--yes", description = "Do not ask for confirmation") boolean yes) {
        selection.validate(spec);
        var question = "delete %s of the quarantined messages of %s?"
                .formatted(selection.isAll ? "all" : selection.ids.size(), Terminal.printable(selection.queue));
        if (!yes && !consent.confirm(question).orElse(true)) {
            throw new IllegalStateException("nothing was deleted because the discard was not confirmed");
        }
        return change("DiscardQuarantined", selection, "deleted");
    }

    private int change(String action, Selection selection, String effect) {
        return commands.run(spec, (client, out) -> {
            var outcome = call(client, action, selection.queue, selection.parameters());
            if (selection.isJson) {
                JsonPrinter.print(out, outcome.members());
            } else {
                out.println(outcome.number("msgCount") + " " + effect);
            }
            out.flush();
            if (outcome.number("skipped") > 0) {
                throw new IllegalStateException(
                        outcome.number("skipped") + " skipped; first error: " + outcome.text("problem"));
            }
        });
    }

    private ResponseRow call(CmqClient client, String action, String queue, Map<String, ?> others) {
        var parameters = new HashMap<>(Map.of("queueName", queue));
        others.forEach((name, value) -> parameters.put(name, value.toString()));
        try {
            return client.callAndWait(action, parameters);
        } catch (CompletionException e) {
            // The cluster status names the queues of all tenants.
            if (CmqErrorResponseException.is(e, CmqError.QUEUE_NOT_FOUND)
                    && commands.tenant().isEmpty()) {
                throw new IllegalStateException(
                        "queue " + Terminal.printable(queue)
                                + " does not exist; for a queue of another tenant, add --tenant",
                        e);
            }
            throw e;
        }
    }

    /** The arguments that {@code retry} and {@code discard} share. */
    static final class Selection {
        @Parameters(index = "0", paramLabel = "QUEUE", description = QUEUE)
        private String queue = "";

        @Parameters(index = "1..*", arity = "0..*", paramLabel = "ID", description = "Up to 100 message IDs")
        private List<Long> ids = new ArrayList<>();

        @Option(names = "--all", description = "Select all quarantined messages of the queue")
        private boolean isAll;

        @Option(names = "--json", description = "Print the result as a JSON object")
        private boolean isJson;

        void validate(CommandSpec command) {
            if (isAll != ids.isEmpty()) {
                throw new ParameterException(command.commandLine(), "specify either message IDs or --all");
            }
        }

        Map<String, ?> parameters() {
            var numbered = new HashMap<String, Long>();
            ids.forEach(id -> numbered.put("msgId." + numbered.size(), id));
            return isAll ? Map.of("all", 1) : numbered;
        }
    }
}
