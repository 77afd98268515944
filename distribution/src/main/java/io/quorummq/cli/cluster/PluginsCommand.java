/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.cli.option.HomeOption;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliCommand;
import io.quorummq.cli.output.CliErrorHandler;
import io.quorummq.cli.output.TextTable;
import io.quorummq.cluster.ClusterConnector;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.StatusRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.PluginListing;
import io.quorummq.control.protocol.PluginListing.PluginEntry;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code plugins} command, which lists the plugins of each node. */
@Command(
        name = "plugins",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class,
        description =
                "List the plugins of each node with their version, checksum, calls, errors and time spent. Exits with code 1 if the nodes differ.")
public final class PluginsCommand extends CliCommand implements Callable<Integer> {
    private final ClusterConnector connector;

    @Mixin
    private HomeOption home = new HomeOption();

    @Option(names = "--json", description = "Print JSON")
    private boolean isJson;

    @Option(names = "--rules", description = "Also list the calls of each rule, such as a key of JsonSchemaPolicy")
    private boolean listsRules;

    /** Creates the command, which reaches the cluster through the given connector. */
    public PluginsCommand(ClusterConnector connector) {
        this.connector = connector;
    }

    @Override
    public Integer call() {
        try (var session = connector.open(home.home())) {
            var listing = session.client().call(Call.of(AdminCommands.PLUGINS, new StatusRequest(false)));
            if (isJson) {
                spec.commandLine().getOut().println(new String(JsonCodec.bytes(listing), UTF_8));
            } else {
                print(listing, spec.commandLine().getOut());
            }
            return listing.hasDifferences() ? CliErrorHandler.FAILED : 0;
        }
    }

    private void print(PluginListing listing, PrintWriter out) {
        var rows = listing.nodes().stream()
                .flatMap(node -> node.plugins().stream().map(plugin -> row(node.node(), plugin)))
                .toList();
        if (!rows.isEmpty()) {
            var header = List.of(
                    "NODE",
                    "PLUGIN",
                    "TYPE",
                    "VERSION",
                    "CHECKSUM",
                    "SETTINGS",
                    "CALLS",
                    "REJECTED",
                    "ERRORS",
                    "DROPPED",
                    "SECONDS");
            new TextTable(Stream.concat(Stream.of(header), rows.stream()).toList())
                    .lines(column -> column >= header.indexOf("CALLS"))
                    .forEach(out::println);
        }
        if (listsRules) {
            printRules(listing, out);
        }
        for (var node : listing.nodes()) {
            if (node.plugins().isEmpty()) {
                out.println(node.node() + ": " + (node.error().isEmpty() ? "no plugins" : node.error()));
            }
        }
        if (listing.hasDifferences()) {
            out.println("warning: the nodes differ in their plugins, or in the order or settings of their policies");
        }
    }

    private static void printRules(PluginListing listing, PrintWriter out) {
        var header = List.of("NODE", "PLUGIN", "RULE", "CALLS");
        var rows = new ArrayList<>(List.of(header));
        for (var node : listing.nodes()) {
            for (var plugin : node.plugins()) {
                plugin.rules()
                        .forEach(rule ->
                                rows.add(List.of(node.node(), plugin.name(), rule.key(), Long.toString(rule.calls()))));
            }
        }
        if (rows.size() > 1) {
            out.println();
            new TextTable(rows)
                    .lines(column -> column == header.indexOf("CALLS"))
                    .forEach(out::println);
        }
    }

    private static List<String> row(String node, PluginEntry plugin) {
        var identity = Stream.of(
                node, plugin.name(), plugin.type(), plugin.version(), plugin.checksum(), plugin.settingsChecksum());
        var counts = Stream.of(
                        plugin.calls(),
                        plugin.rejections(),
                        plugin.errors(),
                        plugin.droppedEvents(),
                        String.format(Locale.ROOT, "%.3f", plugin.seconds()))
                .map(count -> plugin.type().equals(PluginEntry.ARTEMIS) ? "" : count.toString());
        return Stream.concat(identity, counts)
                .map(cell -> cell.isEmpty() ? "-" : cell)
                .toList();
    }
}
