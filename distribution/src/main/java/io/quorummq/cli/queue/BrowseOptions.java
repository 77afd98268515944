/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.option.PositiveIntConverter;
import io.quorummq.cli.output.JsonPrinter;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.ResponseRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code queue browse}, which select the messages to show and how much of each body to print. */
final class BrowseOptions {
    private static final int PAGE_MAX = 100;
    private static final int OFFSET_MAX = 10_000;

    /** The limit on the combined length of all bodies in one response. */
    private static final int PAGE_CHARACTERS_MAX = 1 << 20;

    @Mixin
    private SelectionOptions selection = new SelectionOptions();

    @Option(names = "--delayed", description = "Show delayed messages instead of visible ones")
    private boolean isDelayed;

    @Option(names = "--offset", paramLabel = "N", description = "Skip the first N messages, up to 10000")
    private int offset;

    @Option(
            names = "--limit",
            paramLabel = "N",
            converter = PositiveIntConverter.class,
            description = "Maximum number of messages to show (default: 20)")
    private int limit = 20;

    @Option(
            names = "--body-length",
            paramLabel = "N",
            description = "Characters to show of each body, up to 65536 (default: 4096)")
    private int bodyLength = 4096;

    @Option(names = "--json", description = "Print a JSON array")
    private boolean isJson;

    void print(CmqClient client, String queue, CommandLine command) throws IOException {
        var messages = new ArrayList<ResponseRow>();
        var hasMore = read(client, queue, messages);
        if (isJson) {
            JsonPrinter.print(
                    command.getOut(),
                    messages.stream().map(ResponseRow::members).toList());
        } else {
            messages.forEach(message -> MessagePrinter.printBrowsed(command.getOut(), message));
        }
        var next = offset + messages.size();
        if (hasMore) {
            command.getErr()
                    .println(
                            messages.size() == limit && next <= OFFSET_MAX
                                    ? "there may be more messages: use --offset " + next
                                    : "there may be more messages, but the node does not search further"
                                            + " into the queue");
        } else if (messages.isEmpty() && !isJson) {
            command.getErr().println(isDelayed ? "no matching delayed messages" : "no matching visible messages");
        }
    }

    /** Fetches the messages page by page and returns whether there may be more. */
    private boolean read(CmqClient client, String queue, List<ResponseRow> messages) {
        var parameters = selection.of(queue);
        parameters.put("state", isDelayed ? "delayed" : "visible");
        parameters.put("bodyLength", Integer.toString(bodyLength));
        var pageMax = Math.min(PAGE_MAX, 1 + PAGE_CHARACTERS_MAX / Math.max(1, bodyLength));
        while (true) {
            parameters.put("offset", Integer.toString(offset + messages.size()));
            parameters.put("limit", Integer.toString(Math.min(pageMax, limit - messages.size())));
            var page = client.callAndWait("BrowseMessages", parameters);
            var hasGrown = messages.addAll(page.rows("msgList"));
            if (!hasGrown || !page.is("more") || messages.size() >= limit || offset + messages.size() > OFFSET_MAX) {
                return page.is("more");
            }
        }
    }
}
