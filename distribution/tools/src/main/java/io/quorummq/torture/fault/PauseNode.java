/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.Need;
import java.time.Duration;
import java.util.Set;

/**
 * A fault that suspends one process and resumes it later with stale beliefs, such as that it is still the leader or
 * that a lease is still valid.
 */
final class PauseNode implements Fault {
    private static final Duration MIN = Duration.ofSeconds(1);

    private final Role role;
    private final Duration max;

    PauseNode(Role role, Duration max) {
        this.role = role;
        this.max = max;
    }

    @Override
    public String name() {
        return "pause-" + role.word();
    }

    @Override
    public String about() {
        return "SIGSTOP of the " + role.word() + " for " + MIN.toSeconds() + " to " + max.toSeconds()
                + " s, followed by SIGCONT";
    }

    @Override
    public Set<Need> needs() {
        return Set.of();
    }

    @Override
    public void strike(Ground ground) throws Exception {
        var node = role.draw(ground);
        var time = ground.draw(MIN, max);
        ground.note(node.label() + " for " + time.toMillis() + " ms");
        ground.broken();
        node.pause();
        ground.pause(time);
        node.resume();
        ground.awaitWhole();
        ground.awaitService();
    }
}
