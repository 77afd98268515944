/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.time.Duration;
import java.util.Set;

/**
 * A fault that suspends one process and resumes it later with stale beliefs, such as that it is still the leader or
 * that a lease is still valid.
 */
final class PauseNodeFault implements Fault {
    private static final Duration MIN = Duration.ofSeconds(1);

    private final FaultTargetRole role;
    private final Duration max;

    PauseNodeFault(FaultTargetRole role, Duration max) {
        this.role = role;
        this.max = max;
    }

    @Override
    public String name() {
        return "pause-" + role.label();
    }

    @Override
    public String description() {
        return "SIGSTOP of the " + role.label() + " for " + MIN.toSeconds() + " to " + max.toSeconds()
                + " s, followed by SIGCONT";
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
        var time = context.randomDuration(MIN, max);
        context.note(node.label() + " for " + time.toMillis() + " ms");
        context.markDisruption();
        node.pause();
        context.pause(time);
        node.resume();
        context.awaitHealthy();
        context.awaitService();
    }
}
