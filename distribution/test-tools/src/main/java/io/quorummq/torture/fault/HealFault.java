/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.PlacementSnapshot;
import java.nio.file.Files;
import java.util.Set;

/**
 * A fault that keeps a node down until its replicas have been rebuilt on other nodes. When it returns, it must delete
 * its old replicas and receive its share again.
 */
final class HealFault implements Fault {
    /** Distinguishes an old replica from a new one of the same shard, which has the same directory. */
    private static final String MARKER = "replaced-during-torture";

    @Override
    public String name() {
        return "heal";
    }

    @Override
    public String description() {
        return "a node is down until its replicas have been rebuilt elsewhere; it must then delete them and get its share back";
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
        var markers = context.cluster().placement().snapshot().shardsOn(node.label()).stream()
                .map(shard -> node.replicaDirectory(shard).resolve(MARKER))
                .toList();
        changes.heal(node, node::kill);

        for (var marker : markers) {
            Files.createFile(marker);
        }
        changes.perform("restarting " + node, node::start);
        for (var marker : markers) {
            if (Files.exists(marker)) {
                throw new FaultFailure(
                        "%s has not deleted its replaced replica in %s".formatted(node.label(), marker.getParent()));
            }
        }
        context.awaitHealthy();
    }
}
