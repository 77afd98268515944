/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.option.PositiveIntConverter;
import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.output.JsonPrinter;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cmqclient.ResponseRow;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * The options of {@code queue move|redrive|purge}, which select the messages to remove from a queue and limit the rate.
 */
final class MoveOptions {
    @Mixin
    private SelectionOptions selection = new SelectionOptions();

    @Option(
            names = "--max",
            paramLabel = "N",
            converter = PositiveIntConverter.class,
            description = "Maximum number of messages")
    private int max;

    @Option(
            names = "--rate",
            paramLabel = "N",
            converter = PositiveIntConverter.class,
            description = "Messages per second, up to 100000 (default: 1000)")
    private int rate;

    @Option(names = "--no-wait", description = "Print the ID of the move and exit without waiting; see 'queue moves'")
    private boolean isDetached;

    @Option(names = "--dry-run", description = "Print how many messages are selected, and change nothing")
    private boolean isDry;

    @Option(names = "--json", description = "Print the result as a JSON object")
    private boolean isJson;

    /**
     * Moves the selected messages.
     *
     * @param target the target queue; null to redrive each dead letter to its source queue
     */
    int move(
            CmqCommandSupport commands,
            CommandSpec spec,
            String queue,
            @Nullable String target,
            Map<String, String> edit) {
        if (isDry) {
            return count(commands, spec, queue, false);
        }
        var parameters = selection.of(commands, spec.commandLine(), queue);
        parameters.putAll(edit);
        if (target != null) {
            parameters.put("targetQueue", target);
        }
        return run(commands, spec, "MoveMessages", parameters);
    }

    int purge(CmqCommandSupport commands, CommandSpec spec, String queue, ConfirmationPrompt consent) {
        var isAll = selection.isAll() && max == 0;
        if (isDry) {
            return count(commands, spec, queue, isAll && rate == 0 && !isDetached);
        }
        if (!consent.confirm("delete " + (isAll ? "all" : "the selected") + " messages of " + Terminal.printable(queue)
                        + "?")
                .orElse(true)) {
            throw new IllegalStateException("nothing was deleted because the purge was not confirmed");
        }
        if (!isAll || rate > 0 || isDetached) {
            return run(commands, spec, "DiscardMessages", selection.of(commands, spec.commandLine(), queue));
        }
        return commands.run(spec, (client, out) -> {
            var purged = client.callAndWait("PurgeQueue", Map.of("queueName", queue));
            if (isJson) {
                JsonPrinter.print(out, purged.members());
            } else {
                out.println(purged.number("msgCount") + " deleted");
            }
        });
    }

    private int count(CmqCommandSupport commands, CommandSpec spec, String queue, boolean isOfAllStates) {
        var parameters = selection.of(commands, spec.commandLine(), queue);
        if (isOfAllStates) {
            parameters.put("state", "all");
        }
        return commands.run(spec, (client, out) -> {
            var matches = new SearchRunner(
                            client, commands.terminal(), spec.commandLine().getErr())
                    .count(parameters);
            var selected = max > 0 ? Math.min(max, matches) : matches;
            if (isJson) {
                JsonPrinter.print(out, Map.of("selected", selected));
            } else {
                out.println(selected + " selected");
            }
        });
    }

    private int run(CmqCommandSupport commands, CommandSpec spec, String action, Map<String, String> parameters) {
        if (max > 0) {
            parameters.put("maxMessages", Integer.toString(max));
        }
        if (rate > 0) {
            parameters.put("rate", Integer.toString(rate));
        }
        return commands.run(spec, (client, out) -> {
            var begun = client.callAndWait(action, parameters);
            var move = isDetached
                    ? begun
                    : new MoveProgress(
                                    client,
                                    commands.terminal(),
                                    spec.commandLine().getErr())
                            .awaitEnd(begun);
            if (isJson) {
                JsonPrinter.print(out, move.members());
            } else {
                out.println(isDetached ? move.text("moveId") : MoveProgress.counts(move));
            }
            out.flush();
            if (!isDetached) {
                requireComplete(move);
            }
        });
    }

    private void requireComplete(ResponseRow move) {
        var name = "move " + move.text("moveId");
        var missing = Math.min(selection.ids().size(), max == 0 ? Integer.MAX_VALUE : max) - move.number("moved");
        if (move.text("state").equals("cancelled")) {
            throw new IllegalStateException(name + " was canceled");
        }
        if (!move.text("state").equals("done")) {
            throw new IllegalStateException(name + " failed: " + move.text("problem"));
        }
        if (move.number("skipped") > 0) {
            throw new IllegalStateException(move.number("skipped") + " of the messages could not be moved; last error: "
                    + move.text("problem"));
        }
        if (missing > 0) {
            throw new IllegalStateException(
                    missing + " of the messages given by --id could not be found in " + move.text("queueName"));
        }
    }
}
