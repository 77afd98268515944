/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.util.Set;

/**
 * A fault that grows the cluster, loses one node for good, drains another, and removes both. The clients know only the
 * original nodes throughout, and the lost node is one of those.
 */
final class ElasticFault implements Fault {
    private static final int ADDED_NODES = 3;

    /** Two data shards have enough replicas to give each of six nodes one. */
    private static final int SHARDS_MIN = 3;

    @Override
    public String name() {
        return "elastic";
    }

    @Override
    public String description() {
        return "three nodes are added, one node is killed for good and healed, another is drained, and both are removed";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public boolean targetsAnyShard() {
        return false;
    }

    @Override
    public int shardsMin() {
        return SHARDS_MIN;
    }

    @Override
    public int addedNodes() {
        return ADDED_NODES;
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var cluster = context.cluster();
        var changes = new PlacementChanges(context);
        var original = cluster.nodes();
        for (var added = 1; added <= ADDED_NODES; added++) {
            changes.perform(
                    "growing to " + (original.size() + added) + " nodes",
                    () -> cluster.addNode().start());
            context.awaitHealthy();
        }

        var lost = RandomChoices.one(context.random(), changes.withReplicas(original));
        changes.heal(lost, () -> cluster.killForGood(lost));

        var drained = changes.pickNode();
        changes.drain(drained);

        changes.perform("removing " + lost, () -> cluster.removeNode(lost));
        changes.perform("removing " + drained, () -> cluster.removeNode(drained));
        context.awaitHealthy();
    }
}
