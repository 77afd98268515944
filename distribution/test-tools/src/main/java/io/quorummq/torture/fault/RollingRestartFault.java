/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.util.Set;

/** A fault that gracefully stops and restarts one node after another, as an operator would for an upgrade. */
final class RollingRestartFault implements Fault {
    @Override
    public String name() {
        return "rolling-restart";
    }

    @Override
    public String description() {
        return "SIGTERM to one node after another, waiting for each to restart";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public boolean isSimpleFailover() {
        return true;
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        for (var node : context.cluster().nodes()) {
            RestartNodeFault.stop(node, context);
            node.start();
            context.awaitHealthy();
            context.awaitService();
        }
    }
}
