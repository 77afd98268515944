/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.layout;

import io.quorummq.control.protocol.PlacementStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * What operators and nodes have told the planner. Nodes are identified by label.
 *
 * @param copies the wanted number of replicas of each data shard, or {@link PlacementStatus#ALL_NODES}
 * @param stopped the nodes that have announced their shutdown, each with the ID of the process that did
 * @param maintenanceEndMillis the cluster time until which the planner is paused
 */
public record PlacementPolicy(
        int copies,
        Map<String, String> zones,
        Set<String> draining,
        Map<String, UUID> stopped,
        long maintenanceEndMillis,
        AutoSplitState autoSplit) {
    /** The number of copies in a new cluster, and the smallest that can be set. */
    public static final int COPIES_MIN = 3;

    /** The policy of a cluster that was created before shards could be placed. */
    public static final PlacementPolicy EVERY_NODE =
            new PlacementPolicy(PlacementStatus.ALL_NODES, Map.of(), Set.of(), Map.of(), 0, AutoSplitState.OFF);

    public PlacementPolicy {
        zones = Map.copyOf(zones);
        draining = Set.copyOf(draining);
        stopped = Map.copyOf(stopped);
    }

    /** Returns the number of replicas that a shard has in a cluster with the given number of nodes. */
    public int copiesOn(int nodes) {
        return copies == PlacementStatus.ALL_NODES ? nodes : Math.min(copies, nodes);
    }

    /** Returns the number of replicas that a node has if the given data shards are spread evenly. */
    public int evenShare(int dataShards, int nodes) {
        return Math.ceilDiv(dataShards * copiesOn(nodes), nodes);
    }

    public boolean isPausedAt(long clusterMillis) {
        return clusterMillis < maintenanceEndMillis;
    }

    public PlacementPolicy withCopies(int count) {
        return new PlacementPolicy(count, zones, draining, stopped, maintenanceEndMillis, autoSplit);
    }

    public PlacementPolicy withZone(String node, Optional<String> zone) {
        return new PlacementPolicy(copies, with(zones, node, zone), draining, stopped, maintenanceEndMillis, autoSplit);
    }

    public PlacementPolicy withDraining(String node, boolean isDraining) {
        var changed = new HashSet<>(draining);
        changed.remove(node);
        if (isDraining) {
            changed.add(node);
        }
        return new PlacementPolicy(copies, zones, changed, stopped, maintenanceEndMillis, autoSplit);
    }

    public PlacementPolicy withStopped(String node, Optional<UUID> process) {
        return new PlacementPolicy(
                copies, zones, draining, with(stopped, node, process), maintenanceEndMillis, autoSplit);
    }

    public PlacementPolicy withMaintenanceEnd(long clusterMillis) {
        return new PlacementPolicy(copies, zones, draining, stopped, clusterMillis, autoSplit);
    }

    public PlacementPolicy withAutoSplit(AutoSplitState state) {
        return new PlacementPolicy(copies, zones, draining, stopped, maintenanceEndMillis, state);
    }

    /** Returns a policy that says nothing about the node. */
    public PlacementPolicy without(String node) {
        return withZone(node, Optional.empty()).withDraining(node, false).withStopped(node, Optional.empty());
    }

    private static <T> Map<String, T> with(Map<String, T> values, String node, Optional<T> value) {
        var changed = new HashMap<>(values);
        changed.remove(node);
        value.ifPresent(present -> changed.put(node, present));
        return changed;
    }
}
