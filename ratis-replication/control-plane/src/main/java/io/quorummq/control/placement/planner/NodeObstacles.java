/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import java.util.ArrayList;
import java.util.List;

/** Describes for operators how unreachable nodes block replica moves and put a majority at risk. */
record NodeObstacles(ClusterView cluster) {

    List<String> sentences() {
        var sentences = new ArrayList<String>();
        if (isMajorityAtRisk()) {
            sentences.add(majorityWarning());
        }
        for (var node : cluster.nodes()) {
            if (!node.isAway() || !node.hasReplicas()) {
                continue;
            }
            if (!cluster.isHealingEnabled()) {
                sentences.add(Phrases.silenceOf(node) + ", and its replicas are not rebuilt because healing is off.");
            } else if (node.isRecentlyUnreachable()) {
                sentences.add(Phrases.silenceOf(node) + (node.hasStoppedCleanly() ? " after a clean shutdown" : "")
                        + ", and its replicas are not rebuilt until it has been silent for "
                        + Phrases.duration(node.deadAfter()) + ".");
            }
        }
        return sentences;
    }

    private boolean isMajorityAtRisk() {
        var responding = cluster.nodes().stream().filter(node -> !node.isAway()).count();
        return !deadNodes().isEmpty() && (responding - 1) * 2 <= cluster.nodes().size();
    }

    private String majorityWarning() {
        var dead = deadNodes();
        var isSingle = dead.size() == 1;
        return Phrases.enumeration(dead) + (isSingle ? " is dead but still votes" : " are dead but still vote")
                + " in shard 0, and one more failure would cost shard 0 its majority: run 'quorummq cluster remove "
                + (isSingle ? dead.get(0) + "' if the node" : "NODE' for each node that") + " will not return.";
    }

    private List<String> deadNodes() {
        return cluster.nodes().stream()
                .filter(NodeView::isDead)
                .map(NodeView::label)
                .toList();
    }
}
