/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.Need;
import java.time.Duration;
import java.util.Set;

/** A fault that kills one node without warning and restarts it. JMS connections must fail over to the new leader. */
final class KillNode implements Fault {
    private static final Duration AWAY_MAX = Duration.ofSeconds(3);

    private final Role role;

    KillNode(Role role) {
        this.role = role;
    }

    @Override
    public String name() {
        return "kill-" + role.word();
    }

    @Override
    public String about() {
        return "kill -9 of the " + role.word()
                + "; it is restarted after the other nodes have served clients without it";
    }

    @Override
    public Set<Need> needs() {
        return Set.of();
    }

    @Override
    public void strike(Ground ground) throws Exception {
        var node = role.draw(ground);
        var closed = ground.closedConnections();
        ground.note(node.label());
        ground.broken();
        node.kill();
        ground.awaitService();
        ground.pause(ground.draw(Duration.ZERO, AWAY_MAX));
        node.start();
        ground.awaitWhole();
        ground.awaitService();
        if (ground.closedConnections() != closed) {
            throw new FaultFailure(
                    "a JMS connection was closed instead of failing over when " + node.label() + " was killed");
        }
    }
}
