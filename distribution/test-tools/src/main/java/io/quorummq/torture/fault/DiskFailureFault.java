/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.util.Set;

/**
 * A fault that makes the disk of a random node fail. Every write fails until the disk is restored and the node is
 * restarted.
 */
final class DiskFailureFault implements Fault {
    @Override
    public String name() {
        return "disk-fails";
    }

    @Override
    public String description() {
        return "a node's file system fails and rejects all writes; the node must exit and is then restarted";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.DISKS);
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var node = RandomChoices.one(context.random(), context.cluster().nodes());
        context.note("the disk of %s fails".formatted(node.label()));
        context.markDisruption();
        node.disk().fail();
        DiskFailureExitCheck.requireExit(context, node, "its disk failed");
        context.awaitService();
        node.disk().remount();
        node.start();
        context.awaitHealthy();
        context.awaitService();
    }
}
