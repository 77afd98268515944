/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import io.quorummq.control.placement.planner.TargetSelector.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Chooses the first members of a new shard. */
final class FounderSelector {
    private final ClusterView cluster;
    private final TargetSelector selector;

    FounderSelector(ClusterView cluster) {
        this.cluster = cluster;
        this.selector = new TargetSelector(cluster);
    }

    List<String> select(long bytes, Set<String> candidates) {
        var remaining = new ArrayList<>(cluster.nodes());
        remaining.removeIf(node -> !candidates.contains(node.label()));
        var count = cluster.isEveryNodeMode() ? remaining.size() : Math.max(1, cluster.wantedCopies());
        var founders = new ArrayList<NodeView>();
        var zones = new ArrayList<String>();
        var preference = Comparator.comparing(NodeView::isAway)
                .thenComparing(NodeView::isDraining)
                .thenComparing(node -> selector.assessCapacity(node, bytes) != Verdict.SUITABLE)
                .thenComparingInt(node -> Collections.frequency(zones, node.zone()))
                .thenComparingInt(NodeView::plannedReplicas)
                .thenComparing(NodeView::label);
        while (founders.size() < count && !remaining.isEmpty()) {
            var best = Collections.min(remaining, preference);
            remaining.remove(best);
            founders.add(best);
            zones.add(best.zone());
        }
        return founders.stream().map(NodeView::label).toList();
    }
}
