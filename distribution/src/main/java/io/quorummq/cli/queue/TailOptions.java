/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.option.PositiveIntConverter;
import io.quorummq.cli.output.JsonPrinter;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.ResponseRow;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options of {@code queue tail} and {@code topic tail}, which print new messages until they are interrupted. */
public final class TailOptions {
    private static final int PAGE_MAX = 1000;

    @Option(
            names = "--selector",
            paramLabel = "SELECTOR",
            description = "Show only messages that match this JMS selector")
    private String selector = "";

    @Option(
            names = "--max",
            paramLabel = "N",
            converter = PositiveIntConverter.class,
            description = "Exit after this many messages")
    private @Nullable Integer max;

    @Option(
            names = "--body-length",
            paramLabel = "N",
            description = "Characters to show of each body, up to 65536 (default: 4096)")
    private int bodyLength = 4096;

    @Option(names = "--json", description = "Print each message as a JSON object on one line")
    private boolean isJson;

    /** Prints the messages that the action returns for the queue or topic in the parameters. */
    public int follow(CmqCommandSupport commands, CommandSpec spec, String action, Map<String, String> source) {
        var parameters = new HashMap<>(source);
        parameters.put("selector", selector);
        parameters.put("bodyLength", Integer.toString(bodyLength));
        return commands.run(
                spec, (client, out) -> follow(client, action, parameters, spec.commandLine(), commands.terminal()));
    }

    private void follow(
            CmqClient client, String action, Map<String, String> parameters, CommandLine command, Terminal terminal)
            throws IOException {
        var retries = new RequestRetries(terminal, command.getErr());
        for (var left = max == null ? Long.MAX_VALUE : max; left > 0; ) {
            try {
                parameters.put("limit", Long.toString(Math.min(left, PAGE_MAX)));
                var page = client.callAndWait(action, parameters);
                if (!retries.hasResponded()) {
                    command.getErr().println("waiting for new messages");
                }
                retries.onResponse();
                print(page, command);
                parameters.put("cursor", page.text("nextCursor"));
                left -= page.rows("msgList").size();
            } catch (CompletionException e) {
                retries.onFailure(e);
            }
        }
    }

    private void print(ResponseRow page, CommandLine command) throws IOException {
        if (page.is("interrupted")) {
            command.getErr()
                    .println("messages may be missing here, because the leader has changed or this command has paused");
        }
        if (page.number("missed") > 0) {
            command.getErr()
                    .println("missed " + page.number("missed") + " messages, which arrived faster than they were read");
        }
        command.getErr().flush();
        for (var message : page.rows("msgList")) {
            if (isJson) {
                JsonPrinter.print(command.getOut(), message.members());
            } else {
                MessagePrinter.printBrowsed(command.getOut(), message);
            }
        }
        if (command.getOut().checkError()) {
            throw new IOException("failed to write to standard output");
        }
    }
}
