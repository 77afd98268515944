/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.control.protocol.StandbyLag;
import io.quorummq.control.recovery.LogShipper;
import io.quorummq.control.site.Site;
import io.quorummq.control.site.SiteStatus;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.peer.NodeAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Knows how far the standby nodes are behind, from the statuses that a primary node has received. */
final class StandbyLagTracker {
    /** A node that has not been heard from for this long counts as unreachable. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(6);

    private static final Duration LAG_MAX = Duration.ofMinutes(1);

    private final InstantSource wall;
    private final long startMillis;
    private final Map<String, Report> reports = new ConcurrentHashMap<>();
    private final Map<String, SiteStatus> primaries = new ConcurrentHashMap<>();
    private volatile long measuredBytes;

    private record Report(SiteStatus status, long receivedMillis) {}

    StandbyLagTracker(InstantSource wall) {
        this.wall = wall;
        startMillis = wall.millis();
    }

    void heard(SiteStatus standby) {
        reports.put(standby.node(), new Report(standby, wall.millis()));
    }

    void heardSibling(SiteStatus primary) {
        primaries.put(primary.node(), primary);
    }

    List<NodeAddress> heardEndpoints() {
        return reports.values().stream()
                .map(report ->
                        report.status().site().nodes().get(report.status().node()))
                .filter(Objects::nonNull)
                .toList();
    }

    private boolean isFresh(Report report) {
        return wall.millis() - report.receivedMillis() <= SILENCE_MAX.toMillis();
    }

    private boolean isFollowing(Report report) {
        return isFresh(report)
                && report.status().isReady()
                && report.status().progress().problem().isEmpty();
    }

    private Optional<Report> best() {
        return reports.values().stream()
                .filter(report -> report.status().isReady())
                .max(Comparator.comparingLong(
                        report -> report.status().progress().untilMillis()));
    }

    /** Measures the waiting entries if the most advanced node cannot report them. Does not block. */
    void measure(LogShipper shipper) {
        var stalled = best().filter(report -> !isFollowing(report));
        if (stalled.isEmpty()) {
            measuredBytes = 0;
            return;
        }
        BackgroundTasks.logFailure(
                shipper.bytesAfter(stalled.get().status().progress().indexes())
                        .thenAccept(bytes -> measuredBytes = bytes),
                "measuring the lag of the standby");
    }

    /** Until a standby node has reported a complete copy, the lag is the time since this node began to wait for one. */
    StandbyLag lag(Site standby) {
        var best = best();
        var millis = best.map(report -> (isFresh(report) ? report.receivedMillis() : wall.millis())
                        - report.status().progress().untilMillis())
                .orElse(wall.millis() - startMillis);
        var bytes = Math.max(
                measuredBytes,
                best.map(report -> report.status().progress().bytesBehind()).orElse(0L));
        var following = standby.nodes().keySet().stream()
                .map(reports::get)
                .filter(report -> report != null && isFollowing(report))
                .count();
        return new StandbyLag(Math.max(0, millis) / 1e3, bytes, standby.nodes().size(), (int) following);
    }

    int unverifiedCopies() {
        return reports.values().stream()
                .mapToInt(report -> report.status().unverifiedCopies().size())
                .sum();
    }

    List<String> warnings(Site standby) {
        var warnings = new ArrayList<String>();
        for (var node : standby.nodes().keySet()) {
            var report = reports.get(node);
            if (report == null || !isFresh(report)) {
                if (report != null || wall.millis() - startMillis > SILENCE_MAX.toMillis()) {
                    warnings.add("standby node " + node + " does not respond");
                }
            } else if (!report.status().progress().problem().isEmpty()) {
                warnings.add("standby node " + node + ": "
                        + LineSanitizer.of(report.status().progress().problem(), 500));
            } else {
                report.status()
                        .warning()
                        .ifPresent(text -> warnings.add("standby node " + node + ": " + LineSanitizer.of(text, 500)));
            }
        }
        var seconds = (long) lag(standby).seconds();
        if (seconds > LAG_MAX.toSeconds()) {
            warnings.add(
                    best().isPresent()
                            ? "the standby is " + seconds + " s behind"
                            : "no standby node is known to have a complete copy");
        }
        return warnings;
    }

    /** Names the services that only one of the sites has, and that a change of the roles therefore ends or has ended. */
    List<String> differences(SiteStatus own) {
        heardSibling(own);
        primaries.keySet().retainAll(own.site().nodes().keySet());
        var standby = reports.values().stream().map(Report::status).toList();
        return Stream.concat(
                        SiteStatus.servicesOnlyOn(primaries.values(), standby).stream()
                                .map(service -> "this site has " + service + ", but the standby is configured without"),
                        SiteStatus.servicesOnlyOn(standby, primaries.values()).stream()
                                .map(service ->
                                        "the standby is configured with " + service + ", but this site runs without"))
                .toList();
    }
}
