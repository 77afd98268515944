/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.client.ClusterOptions;
import io.quorummq.cli.client.RestClient;
import io.quorummq.cli.output.CliErrorHandler;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cluster.ClusterConnector;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.ClusterException;
import io.quorummq.control.protocol.ClusterOverview;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.core.json.Json;
import java.io.PrintWriter;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code cluster status}, and the report that they select. */
final class StatusOptions {

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Option(names = "--json", description = "Print JSON")
    private boolean isJson;

    @Option(
            names = "--can-stop",
            paramLabel = "ID",
            description = "Check whether every shard keeps an up-to-date majority without this node."
                    + " Exits with code 0 only if the node can be stopped safely.")
    private @Nullable String stopped;

    /** Prints the report and returns the exit code. */
    int print(ClusterConnector connector, CommandLine command) {
        var overview = cluster.remote().map(StatusOptions::fetch).orElseGet(() -> fetch(connector, command));
        var status = overview.status();
        var out = command.getOut();
        if (stopped != null) {
            return printStopCheck(status, StopCheck.of(status, stopped), out);
        }
        if (isJson) {
            out.println(Json.text(overview.members()));
        } else {
            ClusterReportPrinter.print(status, Terminal.ofThisProcess(), out);
            Optional.ofNullable(overview.placement())
                    .ifPresent(placement -> new PlacementPrinter(placement, out).printSummary());
        }
        return status.hasLeader() ? 0 : CliErrorHandler.FAILED;
    }

    private int printStopCheck(ClusterStatus status, StopCheck check, PrintWriter out) {
        if (isJson) {
            var members = new ClusterOverview(status, null).members();
            members.put("canStop", check.members());
            out.println(Json.text(members));
        } else {
            check.print(out);
        }
        return check.isSafe() ? 0 : CliErrorHandler.FAILED;
    }

    private static ClusterOverview fetch(RestClient rest) {
        var response = rest.get("cluster");
        var placement = response.object("placement");
        return new ClusterOverview(
                JsonCodec.parse(Json.bytes(response.members()), ClusterStatus.class),
                placement.isEmpty() ? null : JsonCodec.parse(Json.bytes(placement), PlacementStatus.class));
    }

    private ClusterOverview fetch(ClusterConnector connector, CommandLine command) {
        try (var session = connector.open(cluster.home())) {
            var status = session.client().call(AdminCommands.status(false));
            if (stopped == null && ClusterOverview.hasPlacement(status)) {
                try {
                    return new ClusterOverview(status, session.client().call(ClusterOverview.placementCall()));
                } catch (ClusterException e) {
                    command.getErr().println("quorummq: the placement of replicas is not shown: " + e.getMessage());
                }
            }
            return new ClusterOverview(status, null);
        }
    }
}
