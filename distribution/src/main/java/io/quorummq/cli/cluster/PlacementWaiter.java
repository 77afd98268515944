/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.output.TimeLeft;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterClient;
import io.quorummq.control.protocol.ClusterException;
import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.control.protocol.PlacementStatus.NodeEntry;
import io.quorummq.core.thread.Poller;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Waits for the planner and prints its progress. The moves do not depend on this process. */
final class PlacementWaiter {
    private static final Duration POLL_PERIOD = Duration.ofSeconds(1);
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(10);
    /** How long requests may keep failing, as they do while shard 0 changes its leader. */
    private static final Duration OUTAGE_MAX = Duration.ofMinutes(2);
    /** How long a drain may make no progress for a known reason. Some obstacles disappear by themselves. */
    private static final Duration BLOCKED_MAX = Duration.ofMinutes(1);
    /** How long a drain may make no progress without a known reason, such as between leadership transfers. */
    private static final Duration IDLE_MAX = Duration.ofMinutes(5);

    private static final int PERCENT_STEP = 10;

    private final ClusterClient client;
    private final Poller poller;
    private final PrintWriter out;
    private List<String> printed = List.of();

    PlacementWaiter(ClusterClient client, Poller poller, PrintWriter out) {
        this.client = client;
        this.poller = poller;
        this.out = out;
    }

    /** Returns the first placement that is settled, or the last one that was seen within the time limit. */
    PlacementStatus awaitSettled(Duration limit) throws InterruptedException {
        var begun = poller.nanoTicker().getAsLong();
        while (true) {
            var left = limit.minus(poller.since(begun));
            var placement = poll(left.compareTo(OUTAGE_MAX) < 0 ? left : OUTAGE_MAX);
            if (placement.isSettled() || poller.since(begun).compareTo(limit) >= 0) {
                return placement;
            }
            printChanges(progress(placement));
            poller.sleep(POLL_PERIOD);
        }
    }

    /** Waits until the node has no data shards and leads no shard, or returns why that does not happen. */
    Optional<String> awaitDrained(String label) throws InterruptedException {
        var lastActive = poller.nanoTicker().getAsLong();
        var wasDraining = false;
        while (true) {
            var placement = poll(OUTAGE_MAX);
            var node = placement.nodes().stream()
                    .filter(one -> one.node().equals(label))
                    .findFirst();
            if (node.isEmpty() || isDrained(node.get(), placement)) {
                return Optional.empty();
            }
            if (wasDraining && !node.get().isDraining()) {
                return Optional.of("the drain of " + label + " was canceled");
            }
            wasDraining = node.get().isDraining();
            var lines = new ArrayList<>(List.of(remainder(node.get())));
            lines.addAll(progress(placement));
            printChanges(lines);
            if (isActive(placement)) {
                lastActive = poller.nanoTicker().getAsLong();
            }
            var blockers = blockers(placement);
            if (poller.since(lastActive).compareTo(blockers.isEmpty() ? IDLE_MAX : BLOCKED_MAX) >= 0) {
                return Optional.of("the drain of " + label + " is making no progress"
                        + (blockers.isEmpty() ? "" : " (" + String.join("; ", blockers) + ")")
                        + "; it stays in effect until you run 'quorummq cluster drain " + label + " --cancel'");
            }
            poller.sleep(POLL_PERIOD);
        }
    }

    private PlacementStatus poll(Duration outageMax) throws InterruptedException {
        return poller.retry(
                outageMax,
                POLL_PERIOD,
                () -> client.call(Call.of(AdminCommands.PLAN).withTimeout(RESPONSE_MAX)),
                e -> {
                    if (e instanceof ClusterException) {
                        printChanges(List.of("status unavailable, retrying: " + e.getMessage()));
                    }
                    return e instanceof ClusterException;
                });
    }

    private static boolean isDrained(NodeEntry node, PlacementStatus placement) {
        return node.shards().isEmpty()
                && node.leads().isEmpty()
                && placement.running().stream().noneMatch(move -> node.node().equals(move.to()));
    }

    private static boolean isActive(PlacementStatus placement) {
        return !placement.running().isEmpty()
                || (!placement.planned().isEmpty() && placement.maintenanceSeconds() == 0);
    }

    private static List<String> blockers(PlacementStatus placement) {
        var blockers = new ArrayList<>(placement.obstacles());
        if (placement.maintenanceSeconds() > 0) {
            blockers.add("maintenance ends " + new TimeLeft(Duration.ofSeconds(placement.maintenanceSeconds())));
        }
        return blockers;
    }

    private static String remainder(NodeEntry node) {
        return node.node() + " has " + count(node.shards().size(), "data shard") + " and is the leader of "
                + count(node.leads().size(), "shard");
    }

    private static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    private static List<String> progress(PlacementStatus placement) {
        var lines = new ArrayList<String>();
        placement.running().forEach(move -> lines.add("running: " + PlacementPrinter.progress(move, PERCENT_STEP)));
        if (placement.maintenanceSeconds() > 0) {
            lines.add("maintenance: no new move starts until it ends");
        }
        placement.obstacles().forEach(obstacle -> lines.add("obstacle: " + obstacle));
        return lines;
    }

    private void printChanges(List<String> lines) {
        lines.stream().filter(line -> !printed.contains(line)).forEach(out::println);
        out.flush();
        printed = lines;
    }
}
