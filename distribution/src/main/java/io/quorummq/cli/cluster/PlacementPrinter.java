/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.output.TextTable;
import io.quorummq.cli.output.TimeLeft;
import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.control.protocol.PlacementStatus.MoveEntry;
import io.quorummq.control.protocol.PlacementStatus.NodeEntry;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** Prints the placement of replicas and the planner's moves as human-readable text. */
record PlacementPrinter(PlacementStatus placement, PrintWriter out) {
    private static final String NONE = "-";

    /** Prints everything, for {@code cluster plan}. */
    void printPlan() {
        out.println("copies: " + (placement.copies() == PlacementStatus.ALL_NODES ? "all" : placement.copies()));
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("NODE", "ZONE", "STATE", "REPLICAS", "LEADER OF"));
        placement.nodes().forEach(node -> rows.add(row(node)));
        new TextTable(rows).lines(column -> false).forEach(line -> out.println("  " + line));
        printSummary();
        placement.planned().forEach(move -> out.println("planned: " + route(move) + " (" + move.reason() + ")"));
        placement.obstacles().forEach(obstacle -> out.println("obstacle: " + obstacle));
        if (placement.isSettled()) {
            out.println("no moves are running or planned");
        }
        var splits = placement.autoSplit();
        if (splits != null) {
            out.println("automatic splits: " + (splits.isOn() ? "on" : "off"));
            splits.planned().forEach(step -> out.println("planned: " + step));
            splits.obstacles().forEach(obstacle -> out.println("obstacle: " + obstacle));
        }
    }

    /** Prints the lines that {@code cluster status} adds, which are none while nothing needs attention. */
    void printSummary() {
        if (placement.maintenanceSeconds() > 0) {
            out.println("maintenance: ends " + new TimeLeft(Duration.ofSeconds(placement.maintenanceSeconds())));
        }
        if (!placement.underReplicated().isEmpty()) {
            out.println("under-replicated shards: " + numbers(placement.underReplicated()));
        }
        placement.running().forEach(move -> out.println("running: " + progress(move, 1)));
    }

    /** Describes a running move, with its percentage rounded down to a multiple of the step. */
    static String progress(MoveEntry move, int percentStep) {
        var copied = "";
        if (move.to() != null && move.totalBytes() > 0) {
            var percent = Math.min(100, 100 * move.copiedBytes() / move.totalBytes());
            var megabytes = ((move.totalBytes() - 1) >> 20) + 1;
            copied = ", " + percent / percentStep * percentStep + "% of " + ClusterReportPrinter.number(megabytes)
                    + " MB";
        }
        return route(move) + copied + " (" + move.reason() + ")";
    }

    private static String route(MoveEntry move) {
        var shard = "shard " + move.shard();
        if (move.from() == null) {
            return "copy " + shard + " to " + move.to();
        }
        if (move.to() == null) {
            return "remove " + shard + " from " + move.from();
        }
        return Objects.equals(move.from(), move.to())
                ? "rebuild " + shard + " on " + move.to()
                : "move " + shard + " from " + move.from() + " to " + move.to();
    }

    private static List<String> row(NodeEntry node) {
        return List.of(
                node.node(),
                Objects.requireNonNullElse(node.zone(), NONE),
                state(node),
                numbers(node.shards()),
                numbers(node.leads()));
    }

    private static String state(NodeEntry node) {
        var states = new ArrayList<String>();
        if (node.isDraining()) {
            states.add(node.shards().isEmpty() && node.leads().isEmpty() ? "drained" : "draining");
        }
        if (node.silenceSeconds() > 0) {
            states.add("unreachable for " + new TimeLeft(Duration.ofSeconds(node.silenceSeconds())).span());
        }
        return states.isEmpty() ? "ok" : String.join(", ", states);
    }

    private static String numbers(List<Integer> shards) {
        return shards.isEmpty() ? NONE : shards.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
