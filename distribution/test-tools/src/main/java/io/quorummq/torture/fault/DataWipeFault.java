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
    public void inject(FaultContext context) throws Exception {
        var node = role.pickNode(context);
        context.note("deleting the data of %s".formatted(node.label()));
        context.markDisruption();
        node.kill();
        ReplicaAdmin.empty(node.data());
        context.awaitService();
        requireRefusal(context, node);
        ReplicaAdmin.replace(context, node);
        context.awaitService();
        ReplicaAdmin.awaitEqual(context);
        makeLeader(context, node);
    }

    /** The new member need not get the targeted shard back. It then becomes the leader of another one. */
    private static void makeLeader(FaultContext context, LocalNode node) throws Exception {
        var placement = context.cluster().placement();
        if (placement.replicasOf(context.shard()).contains(node)) {
            LeadershipTransferFault.to(node, context);
            return;
        }
        int shard =
                placement.snapshot().shardsOn(node.label()).stream().findFirst().orElse(0);
        context.note("%s no longer has shard %d, and becomes the leader of shard %d"
                .formatted(node, context.shard(), shard));
        context.markDisruption();
        context.cluster().shards().transfer(shard, node);
        context.awaitService();
    }

    private static void requireRefusal(FaultContext context, LocalNode node) throws Exception {
        node.start();
        var exitCode = FaultWaits.awaitExit(context, node, "its data was deleted");
        var command = "quorummq cluster replace " + node.label();
        if (exitCode == 0 || !node.recentOutput().contains(command)) {
            throw new FaultFailure(
                    "%s was started without its data and exited with code %d without suggesting \"%s\":%n%s"
                            .formatted(node.label(), exitCode, command, node.recentOutput()));
        }
    }
}
