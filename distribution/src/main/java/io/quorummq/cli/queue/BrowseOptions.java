/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.option.NonBlankConverter;
import io.quorummq.cli.option.PositiveIntConverter;
import io.quorummq.cli.output.JsonPrinter;
import io.quorummq.cmqclient.CmqClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code queue browse}, which select the messages to show and how much of each body to print. */
final class BrowseOptions {
    private static final int PAGE_MAX = 100;

    /** The limit on the combined length of all bodies in one response. */
    private static final int PAGE_CHARACTERS_MAX = 1 << 20;

    @Mixin
    private SelectionOptions selection = new SelectionOptions();

    @Option(names = "--delayed", description = "Short for --state delayed,backing-off")
    private boolean isDelayed;

    @Option(names = "--offset", paramLabel = "N", description = "Skip the first N messages, up to 10000")
    private int offset;

    @Option(
            names = "--cursor",
            paramLabel = "CURSOR",
            converter = NonBlankConverter.class,
            description = "Continue a search with the same selection where it has stopped")
    private @Nullable String cursor;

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

    void print(CmqCommandSupport commands, CmqClient client, String queue, CommandLine command) throws IOException {
        var parameters = selection.of(commands, command, queue);
        if (isDelayed) {
            parameters.merge("state", "delayed,backing-off", (given, delayed) -> given + "," + delayed);
        }
        if (cursor != null) {
            parameters.put("cursor", cursor);
        }
        var pageMax = Math.min(PAGE_MAX, 1 + PAGE_CHARACTERS_MAX / Math.max(1, bodyLength));
        parameters.put("bodyLength", Integer.toString(bodyLength));
        parameters.put("offset", Integer.toString(offset));
        parameters.put("limit", Integer.toString(Math.min(pageMax, limit)));
        var messages = new ArrayList<Map<String, Object>>();
        var last = new SearchRunner(client, commands.terminal(), command.getErr())
                .run("BrowseMessages", parameters, page -> {
                    for (var message : page.rows("msgList")) {
                        messages.add(isJson ? message.members() : Map.of());
                        if (!isJson) {
                            MessagePrinter.printBrowsed(command.getOut(), message);
                        }
                    }
                    parameters.put("limit", Integer.toString(Math.min(pageMax, limit - messages.size())));
                    return messages.size() < limit;
                });
        if (isJson) {
            JsonPrinter.print(command.getOut(), messages);
        }
        if (last.is("more")) {
            command.getErr()
                    .println(SearchRunner.coverage(last) + "; there may be more: use --cursor "
                            + last.text("nextCursor"));
        } else if (messages.isEmpty() && !isJson) {
            var isOfVisible =
                    !parameters.containsKey("state") && selection.ids().isEmpty();
            command.getErr()
                    .println(
                            isOfVisible && last.number("total") > 0
                                    ? "no matching visible messages; --state all also searches the leased, backing-off and delayed ones"
                                    : isOfVisible ? "no matching visible messages" : "no matching messages");
        }
    }
}
