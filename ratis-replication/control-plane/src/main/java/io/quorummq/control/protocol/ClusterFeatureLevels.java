/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * The feature levels of a cluster and its nodes. A feature level determines which records and requests the nodes may
 * exchange.
 *
 * @param inForce the cluster's current level; nodes write only data that this level supports
 * @param nodes the highest level that each node supports, by node label; {@value #UNKNOWN} for a node that does not
 *     respond
 */
public record ClusterFeatureLevels(int inForce, Map<String, Integer> nodes) {
    public static final int UNKNOWN = -1;

    /** The level of data that records none, and of a replica that has not read its data yet. */
    public static final int FIRST_LEVEL = 1;

    /** Makes a defensive copy of the map. */
    public ClusterFeatureLevels {
        nodes = Map.copyOf(nodes);
    }

    /**
     * Collects the levels of the replicas. While a node is being replaced, the lower of its own and its replacement's
     * level is used.
     */
    public static ClusterFeatureLevels of(int inForce, List<ReplicaStatus> replicas) {
        var nodes = new HashMap<String, Integer>();
        replicas.forEach(replica -> nodes.merge(replica.id(), replica.level(), Math::min));
        return new ClusterFeatureLevels(inForce, nodes);
    }

    /** Returns the highest level that every node is known to support. */
    public int highestCommonLevel() {
        return nodes.values().stream().mapToInt(Integer::intValue).min().orElse(inForce);
    }

    /** Returns the nodes that prevent the feature level from being raised. */
    public List<String> heldBackBy() {
        var best = nodes.values().stream().mapToInt(Integer::intValue).max().orElse(inForce);
        return best > inForce ? nodes(level -> level < best) : List.of();
    }

    /** Returns a warning that names the nodes that do not support the current feature level, if there are any. */
    public Optional<String> incompatibilityWarning() {
        var tooOld = nodes(level -> level != UNKNOWN && level < inForce);
        return tooOld.isEmpty()
                ? Optional.empty()
                : Optional.of(String.join(" and ", tooOld) + (tooOld.size() == 1 ? " is" : " are")
                        + " too old for feature level " + inForce
                        + " of the cluster and cannot become the leader: install the version that the"
                        + " other nodes run");
    }

    private List<String> nodes(IntPredicate isMeant) {
        return nodes.entrySet().stream()
                .filter(node -> isMeant.test(node.getValue()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
