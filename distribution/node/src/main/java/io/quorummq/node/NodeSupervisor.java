/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.node.standby.RoleChange;
import io.quorummq.node.standby.StandbyNode;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs an instance in its current role, as a node of a cluster or of a standby site. When the role is over, the caller
 * closes this and starts the next one.
 */
public final class NodeSupervisor implements AutoCloseable {
    private final @Nullable Node node;
    private final @Nullable StandbyNode standby;

    /**
     * Completes a pending change of the role, and starts a standby. A node is created but not started.
     *
     * @param nodes creates the node if the instance is not a standby
     */
    public NodeSupervisor(InstanceDirectory home, Supplier<Node> nodes) {
        standby = RoleChange.settle(home) ? new StandbyNode(home, () -> new InstanceValidator(home).errors()) : null;
        node = standby == null ? nodes.get() : null;
    }

    public Optional<Node> node() {
        return Optional.ofNullable(node);
    }

    public Optional<StandbyNode> standby() {
        return Optional.ofNullable(standby);
    }

    /** Returns whether the standby has been promoted, or the node's cluster has been replaced by its standby. */
    public boolean isRoleOver() {
        return standby().filter(StandbyNode::isPromoted).isPresent()
                || node().filter(running -> running.assembly().site().isDemoted())
                        .isPresent();
    }

    @Override
    public void close() {
        node().ifPresent(Node::close);
        standby().ifPresent(StandbyNode::close);
    }
}
