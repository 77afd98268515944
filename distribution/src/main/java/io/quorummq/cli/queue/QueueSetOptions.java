/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.core.thread.FutureFailure;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code queue set}, which changes one queue or all that have a given attribute. */
final class QueueSetOptions {
    @Option(
            names = "--no-limits",
            description = "Remove the limits maxMessages, maxMessageBytes and"
                    + " retentionSeconds, except those given a value")
    private boolean noLimits;

    @Option(
            names = "--where",
            paramLabel = "NAME=VALUE",
            description =
                    "Instead of QUEUE, change and list all queues that have this value, as in retentionSeconds=4d")
    private @Nullable String where;

    @Option(names = "--all-tenants", description = "Apply --where to every tenant; for operators only")
    private boolean allTenants;

    @Option(
            names = "--yes",
            description = "Do not ask for confirmation if the new attributes would expire existing messages;"
                    + " required for such a change without a terminal")
    private boolean yes;

    /**
     * Runs the command.
     *
     * @param words the queue's name unless {@code --where} is given, followed by the attributes
     */
    int set(CmqCommandSupport commands, CommandSpec spec, List<String> words, ConfirmationPrompt consent) {
        var command = spec.subcommands().getOrDefault("set", spec.commandLine());
        var check = yes ? Optional.<RetentionChangeCheck>empty() : Optional.of(new RetentionChangeCheck(consent));
        if (allTenants && (where == null || commands.tenant().isPresent())) {
            throw new ParameterException(command, "--all-tenants requires --where, and excludes --tenant");
        }
        if (where != null) {
            var selector = QueueAttributeParser.parseSelector(command, where);
            var change = new Change(QueueAttributeParser.parseChanges(command, words, noLimits), check);
            return commands.run(spec, (client, out) -> setSelected(client, selector, change, out, command.getErr()));
        }
        if (words.isEmpty()) {
            throw new ParameterException(command, "Missing required parameter: 'QUEUE'");
        }
        var change =
                new Change(QueueAttributeParser.parseChanges(command, words.subList(1, words.size()), noLimits), check);
        return commands.run(spec, (client, out) -> change.applyTo(client, words.get(0)));
    }

    private void setSelected(
            CmqClient client, QueueSelector selector, Change change, PrintWriter out, PrintWriter err) {
        var failures = new ArrayList<String>();
        if (allTenants) {
            for (var match : selector.inAllTenants(client)) {
                attempt(
                        match.toString(),
                        () -> change.applyTo(client.actingFor(match.tenant()), match.queue()),
                        out,
                        failures::add);
            }
        } else {
            for (var queue : selector.inTenant(client)) {
                attempt(queue, () -> change.applyTo(client, queue), out, failures::add);
            }
        }
        if (!failures.isEmpty()) {
            failures.forEach(failure -> err.println(Terminal.printable(failure)));
            throw new IllegalStateException("failed to change " + failures.size() + " of the selected queues");
        }
    }

    /** A queue that rejects the change does not stop the others, but an outage does. */
    private static void attempt(String queue, Runnable change, PrintWriter out, Consumer<String> onRejection) {
        try {
            change.run();
            out.println(Terminal.printable("changed queue " + queue));
            out.flush();
        } catch (CompletionException | IllegalStateException e) {
            if (e instanceof CompletionException failed && CmqErrorResponseException.isTransient(failed)) {
                throw e;
            }
            onRejection.accept("queue " + queue + ": " + FutureFailure.cause(e).getMessage());
        }
    }

    private record Change(Map<String, String> attributes, Optional<RetentionChangeCheck> check) {
        void applyTo(CmqClient client, String queue) {
            check.ifPresent(present -> present.check(client, queue, attributes));
            new NamedQueueClient(client, queue).set(attributes);
        }
    }
}
