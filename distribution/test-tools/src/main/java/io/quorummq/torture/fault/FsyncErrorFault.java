/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.util.Set;

/**
 * A fault that makes one fsync of a node fail. The state of the disk is then unknown, so the process must exit, after
 * which it is restarted.
 */
final class FsyncErrorFault implements Fault {
    private final FaultTargetRole role;

    FsyncErrorFault(FaultTargetRole role) {
        this.role = role;
    }

    @Override
    public String name() {
        return "fsync-error-" + role.label();
    }

    @Override
    public String description() {
        return "one fsync of the Raft log of a " + role.label() + " fails; the node must exit and is then restarted";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.SYNC);
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var node = role.pickNode(context);
        context.note("an fsync of %s fails".formatted(node.label()));
        context.markDisruption();
        try {
            node.sync().failOnce();
            DiskFailureExitCheck.requireExit(context, node, "an fsync failed");
        } finally {
            node.sync().clearFaults();
        }
        context.awaitService();
        node.start();
        context.awaitHealthy();
        context.awaitService();
    }
}
