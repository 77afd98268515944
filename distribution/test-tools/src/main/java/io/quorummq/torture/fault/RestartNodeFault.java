/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import java.time.Duration;
import java.util.Set;

/** A fault that gracefully stops one node and restarts it. */
record RestartNodeFault(FaultTargetRole role) implements Fault {
    private static final Duration STOP_MAX = Duration.ofMinutes(1);

    @Override
    public String name() {
        return "restart-" + role.label();
    }

    @Override
    public String description() {
        return "SIGTERM to the " + role.label() + ", which is then restarted";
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
        var node = role.pickNode(context);
        context.note(node.label());
        stop(node, context);
        node.start();
        context.awaitHealthy();
    }

    static void stop(LocalNode node, FaultContext context) throws InterruptedException {
        context.markPlannedStop(node::isLeader);
        node.terminate();
        var exitCode = node.awaitExit(STOP_MAX);
        if (exitCode != 0) {
            throw new FaultFailure(
                    node + " was stopped gracefully but exited with code " + exitCode + ": " + node.recentOutput());
        }
    }
}
