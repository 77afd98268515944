/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.PlacementSnapshot;
import java.util.Set;

/** A fault that drains a node and then cancels the drain, so that its replicas move away and others move back. */
final class DrainFault implements Fault {
    @Override
    public String name() {
        return "drain";
    }

    @Override
    public String description() {
        return "a node is drained; the drain is then canceled, and the node must get its share back";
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
    public int nodesMin() {
        return PlacementSnapshot.REPLICAS + 1;
    }

    @Override
    public int shardsMin() {
        return 2;
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var changes = new PlacementChanges(context);
        var node = changes.pickNode();
        changes.drain(node);
        changes.cancelDrain(node);
        context.awaitHealthy();
    }
}
