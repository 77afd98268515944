/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import java.util.Set;

/**
 * A fault that wipes a node's data. The node must refuse to vote under its old identity. It then rejoins as a new
 * member, is replicated to by the others under load, and must be able to become the leader.
 */
final class DataWipeFault implements Fault {
    private final FaultTargetRole role;

    DataWipeFault(FaultTargetRole role) {
        this.role = role;
    }

    @Override
    public String name() {
        return "wipe-" + role.label();
    }

    @Override
    public String description() {
        return "the data of a " + role.label()
                + " is deleted; the node must refuse to start, is replaced, and then becomes the leader";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public void inject(FaultContext ground) throws Exception {
        var node = role.pickNode(ground);
        ground.note("deleting the data of %s".formatted(node.label()));
        ground.markDisruption();
        node.kill();
        ReplicaAdmin.empty(node.data());
        ground.awaitService();
        requireRefusal(ground, node);
        ReplicaAdmin.replace(ground, node);
        ground.awaitService();
        ReplicaAdmin.awaitEqual(ground);
        makeLeader(ground, node);
    }

    /** The new member need not get the targeted shard back. It then becomes the leader of another one. */
    private static void makeLeader(FaultContext ground, LocalNode node) throws Exception {
        var placement = ground.cluster().placement();
        if (placement.replicasOf(ground.shard()).contains(node)) {
            LeadershipTransferFault.to(node, ground);
            return;
        }
        int shard =
                placement.snapshot().shardsOn(node.label()).stream().findFirst().orElse(0);
        ground.note(
                "%s no longer has shard %d, and becomes the leader of shard %d".formatted(node, ground.shard(), shard));
        ground.markDisruption();
        ground.cluster().shards().transfer(shard, node);
        ground.awaitService();
    }

    private static void requireRefusal(FaultContext ground, LocalNode node) throws Exception {
        node.start();
        var exitCode = FaultWaits.awaitExit(ground, node, "its data was deleted");
        var command = "quorummq cluster replace " + node.label();
        if (exitCode == 0 || !node.recentOutput().contains(command)) {
            throw new FaultFailure(
                    "%s was started without its data and exited with code %d without suggesting \"%s\":%n%s"
                            .formatted(node.label(), exitCode, command, node.recentOutput()));
        }
    }
}
