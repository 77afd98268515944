/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.PlacementSnapshot;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A failure that is injected into a cluster under load and that the cluster must tolerate. */
public interface Fault {
    /** Returns the name by which users select the fault, in lowercase words with hyphens. */
    String name();

    /** Returns a one-line description of the fault. */
    String description();

    /** Returns the capabilities that the fault requires of the machine. */
    Set<FaultPrerequisite> prerequisites();

    /** Returns the total size of the message bodies that the fault stores, if that can be set by an option. */
    default long backlogBytes() {
        return 0;
    }

    /**
     * Returns whether the fault can be combined with any other, because it takes no node down and checks nothing that
     * another fault could prevent.
     */
    default boolean isCombinable() {
        return false;
    }

    /** Returns whether a {@linkplain #isCombinable combinable} fault may be injected at the same time as this one. */
    default boolean acceptsCompanion() {
        return true;
    }

    /**
     * Returns whether the fault only takes away one node or leadership at a time. Client libraries must then restore all
     * consumers unaided, and the fault works with any load.
     */
    default boolean isSimpleFailover() {
        return false;
    }

    /** Returns false if the fault always targets shard 0, because it works on the default tenant or on whole nodes. */
    default boolean targetsAnyShard() {
        return true;
    }

    /** Returns the shards among which the target is chosen, if the fault {@linkplain #targetsAnyShard targets any}. */
    default List<Integer> targetShards(FaultContext context) {
        return context.loadedShards();
    }

    /** Returns whether the fault works on the tenant of {@code --spread}. */
    default boolean needsSpreadTenant() {
        return false;
    }

    /** Returns the smallest number of shards with which the fault can be injected. */
    default int shardsMin() {
        return 1;
    }

    /** Returns the smallest number of nodes with which the fault can be injected. */
    default int nodesMin() {
        return PlacementSnapshot.REPLICAS;
    }

    /**
     * Returns how many nodes the fault adds. Such a fault must be the only injection of its run, because it also
     * removes nodes that the clients would need during other faults.
     */
    default int addedNodes() {
        return 0;
    }

    /** Returns whether an injection can leave the cluster with one more shard. */
    default boolean addsShard() {
        return false;
    }

    /** Adjusts the configuration of the nodes before they are first started. */
    default void prepare(LocalCluster cluster) throws IOException {}

    /** Returns a line about all injections so far, for the report at the end of the run. */
    default Optional<String> summary() {
        return Optional.empty();
    }

    /**
     * Injects the fault, waits, repairs it, and returns once the cluster is healthy again. If this method throws, the
     * run ends, so the fault may be left unrepaired.
     */
    void inject(FaultContext context) throws Exception;
}
