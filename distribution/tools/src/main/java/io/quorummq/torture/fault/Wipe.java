/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.LocalNode;
import io.quorummq.torture.cluster.Need;
import java.util.Set;

/**
 * A fault that wipes a node's data. The node must refuse to vote under its old identity. It then rejoins as a new
 * member, is replicated to by the others under load, and must be able to become the leader.
 */
final class Wipe implements Fault {
    private final Role role;

    Wipe(Role role) {
        this.role = role;
    }

    @Override
    public String name() {
        return "wipe-" + role.word();
    }

    @Override
    public String about() {
        return "the data of a " + role.word()
                + " is deleted; the node must refuse to start, is replaced, and then becomes the leader";
    }

    @Override
    public Set<Need> needs() {
        return Set.of();
    }

    @Override
    public void strike(Ground ground) throws Exception {
        var node = role.draw(ground);
        ground.note("deleting the data of %s".formatted(node.label()));
        ground.broken();
        node.kill();
        Replicas.empty(node.data());
        ground.awaitService();
        requireRefusal(ground, node);
        Replicas.replace(ground, node);
        ground.awaitService();
        Replicas.awaitEqual(ground);
        Transfer.to(node, ground);
    }

    private static void requireRefusal(Ground ground, LocalNode node) throws Exception {
        node.start();
        var exitCode = Waits.end(ground, node, "its data was deleted");
        var command = "quorummq cluster replace " + node.label();
        if (exitCode == 0 || !node.lastWords().contains(command)) {
            throw new FaultFailure(
                    "%s was started without its data and exited with code %d without suggesting \"%s\":%n%s"
                            .formatted(node.label(), exitCode, command, node.lastWords()));
        }
    }
}
