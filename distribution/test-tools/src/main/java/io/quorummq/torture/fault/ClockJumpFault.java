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
    public void inject(FaultContext context) throws Exception {
        var role = context.random().nextBoolean() ? FaultTargetRole.LEADER : FaultTargetRole.FOLLOWER;
        var node = role.pickNode(context);
        var time = context.randomDuration(MIN, max);
        context.note(node.label() + ", " + role.label() + ", for " + time.toMillis() + " ms");
        context.markDisruption();
        node.clock().set(ahead);
        context.pause(time);
        context.awaitService();
        context.markDisruption();
        node.clock().set(Duration.ZERO);
        context.pause(MIN);
        context.awaitHealthy();
        context.awaitService();
    }
}
