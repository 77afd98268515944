/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.time.Duration;
import java.util.Set;

/** A fault that shifts the wall clock of a random node by an hour and restores it later. */
final class ClockJumpFault implements Fault {
    private static final Duration MIN = Duration.ofSeconds(3);

    private final Duration ahead;
    private final Duration max;

    ClockJumpFault(Duration ahead, Duration max) {
        this.ahead = ahead;
        this.max = max;
    }

    @Override
    public String name() {
        return ahead.isNegative() ? "clock-back" : "clock-forward";
    }

    @Override
    public String description() {
        return "the clock of one node jumps " + ahead.abs().toMinutes() + " minutes "
                + (ahead.isNegative() ? "back" : "forward") + " and is restored after up to " + max.toSeconds() + " s";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.CLOCK);
    }

    @Override
    public void inject(FaultContext ground) throws Exception {
        var role = ground.random().nextBoolean() ? FaultTargetRole.LEADER : FaultTargetRole.FOLLOWER;
        var node = role.pickNode(ground);
        var time = ground.randomDuration(MIN, max);
        ground.note(node.label() + ", " + role.label() + ", for " + time.toMillis() + " ms");
        ground.markDisruption();
        node.clock().set(ahead);
        ground.pause(time);
        ground.awaitService();
        ground.markDisruption();
        node.clock().set(Duration.ZERO);
        ground.pause(MIN);
        ground.awaitHealthy();
        ground.awaitService();
    }
}
