/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import io.quorummq.control.placement.planner.ClusterState;
import io.quorummq.control.protocol.LoadReport;
import io.quorummq.replication.AutoSplitSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Remembers since when each node has been busy or idle in every report. Every leader starts with an empty history. */
final class LoadHistory {
    private final AutoSplitSettings settings;
    private final Map<String, Long> busySince = new HashMap<>();
    private final Map<String, Long> idleSince = new HashMap<>();

    LoadHistory(AutoSplitSettings settings) {
        this.settings = settings;
    }

    /** Takes the reports into account, and returns the input of the policy. */
    synchronized ClusterLoad observe(ClusterState placement, Map<String, LoadReport> reports, long nanos) {
        return new ClusterLoad(
                placement,
                reports,
                lasting(busySince, reports, report -> report.busyPercent() >= settings.busyPercent(), nanos),
                lasting(idleSince, reports, report -> 100 - report.sparePercent() <= settings.idlePercent(), nanos));
    }

    private Set<String> lasting(
            Map<String, Long> since, Map<String, LoadReport> reports, Predicate<LoadReport> condition, long nanos) {
        since.keySet().retainAll(reports.keySet());
        reports.forEach((node, report) -> {
            if (condition.test(report) && !settings.busyTime().isZero()) {
                since.putIfAbsent(node, nanos);
            } else {
                since.remove(node);
            }
        });
        return since.entrySet().stream()
                .filter(node -> nanos - node.getValue() >= settings.busyTime().toNanos())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Forgets the past, because a split or a transfer has changed the load. */
    synchronized void clear() {
        busySince.clear();
        idleSince.clear();
    }
}
