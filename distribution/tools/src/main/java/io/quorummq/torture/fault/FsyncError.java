/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.Need;
import java.util.Set;

/**
 * A fault that makes one fsync of a node fail. The state of the disk is then unknown, so the process must exit, after
 * which it is restarted.
 */
final class FsyncError implements Fault {
    private final Role role;

    FsyncError(Role role) {
        this.role = role;
    }

    @Override
    public String name() {
        return "fsync-error-" + role.word();
    }

    @Override
    public String about() {
        return "one fsync of the Raft log of a " + role.word() + " fails; the node must exit and is then restarted";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.SYNC);
    }

    @Override
    public void strike(Ground ground) throws Exception {
        var node = role.draw(ground);
        ground.note("an fsync of %s fails".formatted(node.label()));
        ground.broken();
        try {
            node.sync().failOnce();
            EndedDisks.requireEnd(ground, node, "an fsync failed");
        } finally {
            node.sync().normal();
        }
        ground.awaitService();
        node.start();
        ground.awaitWhole();
        ground.awaitService();
    }
}
