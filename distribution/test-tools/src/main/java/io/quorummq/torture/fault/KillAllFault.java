/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.util.Set;

/** A fault that kills all nodes at once and restarts them, so that only the data on the disks survives. */
final class KillAllFault implements Fault {
    @Override
    public String name() {
        return "kill-all";
    }

    @Override
    public String description() {
        return "kill -9 of all nodes at once, followed by a restart";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        context.markDisruption();
        context.cluster().killAll();
        context.cluster().startAll();
        context.awaitHealthy();
        context.awaitService();
    }
}
