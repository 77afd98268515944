/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.time.Duration;
import java.util.Set;

/** A fault that kills one node without warning and restarts it. JMS connections must fail over to the new leader. */
final class KillNodeFault implements Fault {
    private static final Duration AWAY_MAX = Duration.ofSeconds(3);

    private final FaultTargetRole role;

    KillNodeFault(FaultTargetRole role) {
        this.role = role;
    }

    @Override
    public String name() {
        return "kill-" + role.label();
    }

    @Override
    public String description() {
        return "kill -9 of the " + role.label()
                + "; it is restarted after the other nodes have served clients without it";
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
        var closed = context.closedConnections();
        context.note(node.label());
        context.markDisruption();
        node.kill();
        context.awaitService();
        context.pause(context.randomDuration(Duration.ZERO, AWAY_MAX));
        node.start();
        context.awaitHealthy();
        context.awaitService();
        if (context.closedConnections() != closed) {
            throw new FaultFailure("a JMS connection was closed instead of failing over when %s was killed: %s"
                    .formatted(node.label(), String.join("; ", context.lastClosedConnections())));
        }
    }
}
