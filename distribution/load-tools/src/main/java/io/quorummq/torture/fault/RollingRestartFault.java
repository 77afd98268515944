/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import java.time.Duration;
import java.util.Set;

/** A fault that gracefully stops and restarts one node after another, as an operator would for an upgrade. */
final class RollingRestartFault implements Fault {
    private static final Duration STOP_MAX = Duration.ofMinutes(1);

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
    public void inject(FaultContext ground) throws Exception {
        for (var node : ground.cluster().nodes()) {
            ground.markDisruption();
            restart(node);
            ground.awaitHealthy();
            ground.awaitService();
        }
    }

    private static void restart(LocalNode node) throws Exception {
        node.terminate();
        var exitCode = node.awaitExit(STOP_MAX);
        if (exitCode != 0) {
            throw new FaultFailure(
                    node + " was stopped gracefully but exited with code " + exitCode + ": " + node.recentOutput());
        }
        node.start();
    }
}
