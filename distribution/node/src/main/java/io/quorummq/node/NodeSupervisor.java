/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.InstanceDirectoryLock;
import io.quorummq.control.site.RoleChange;
import io.quorummq.core.ConfigurationException;
import io.quorummq.node.standby.SiteFiles;
import io.quorummq.replication.store.DamageException;
import io.quorummq.replication.store.StoreFailureException;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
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
    public NodeSupervisor(InstanceDirectory home, InstantSource wall, SecureRandom random, Supplier<Node> nodes) {
        standby = settleRole(home) ? new StandbyNode(home, wall, random) : null;
        node = standby == null ? nodes.get() : null;
    }

    @SuppressWarnings("try") // The lock is held but not otherwise referenced.
    private static boolean settleRole(InstanceDirectory home) {
        if (new SiteFiles(home).role().isEmpty()) {
            return false;
        }
        try (var lock = InstanceDirectoryLock.of(home);
                var client = new SiteFiles(home).connect(Runnable::run)) {
            return RoleChange.settle(new SiteFiles(home), client);
        } catch (IOException | DamageException | StoreFailureException e) {
            throw new ConfigurationException(
                    "cannot change the role of " + home.directory() + ": " + e.getMessage(), e);
        }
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
