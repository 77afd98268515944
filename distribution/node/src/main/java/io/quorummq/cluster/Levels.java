/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cluster;

import io.quorummq.cluster.ClusterStatus.ReplicaStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * What the nodes of a cluster understand of each other's records and requests.
 *
 * @param inForce only what nodes of this level understand is written
 * @param nodes the highest that each node could do, by its label; {@value #UNKNOWN} where it does not answer
 */
public record Levels(int inForce, Map<String, Integer> nodes) {
    public static final int UNKNOWN = -1;

    /** Copies the map. */
    public Levels {
        nodes = Map.copyOf(nodes);
    }

    /** Of a node that is being replaced and its successor the lower one counts. */
    public static Levels of(int inForce, List<ReplicaStatus> replicas) {
        var nodes = new HashMap<String, Integer>();
        replicas.forEach(replica -> nodes.merge(replica.id(), replica.level(), Math::min));
        return new Levels(inForce, nodes);
    }

    /** The highest that every node is known to be able to do. */
    public int possible() {
        return nodes.values().stream().mapToInt(Integer::intValue).min().orElse(inForce);
    }

    /** The nodes but for which the level would rise. */
    public List<String> heldBackBy() {
        var best = nodes.values().stream().mapToInt(Integer::intValue).max().orElse(inForce);
        return best > inForce ? nodes(level -> level < best) : List.of();
    }

    /** In words, which nodes do not understand what is written now. */
    public Optional<String> trouble() {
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
