/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.Need;
import java.time.Duration;
import java.util.Set;

/** A fault that shifts the wall clock of a random node by an hour and restores it later. */
final class ClockJump implements Fault {
    private static final Duration MIN = Duration.ofSeconds(3);

    private final Duration ahead;
    private final Duration max;

    ClockJump(Duration ahead, Duration max) {
        this.ahead = ahead;
        this.max = max;
    }

    @Override
    public String name() {
        return ahead.isNegative() ? "clock-back" : "clock-forward";
    }

    @Override
    public String about() {
        return "the clock of one node jumps " + ahead.abs().toMinutes() + " minutes "
                + (ahead.isNegative() ? "back" : "forward") + " and is restored after up to " + max.toSeconds() + " s";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.CLOCK);
    }

    @Override
    public void strike(Ground ground) throws Exception {
        var role = ground.random().nextBoolean() ? Role.LEADER : Role.FOLLOWER;
        var node = role.draw(ground);
        var time = ground.draw(MIN, max);
        ground.note(node.label() + ", " + role.word() + ", for " + time.toMillis() + " ms");
        ground.broken();
        node.clock().set(ahead);
        ground.pause(time);
        ground.awaitService();
        ground.broken();
        node.clock().set(Duration.ZERO);
        ground.pause(MIN);
        ground.awaitWhole();
        ground.awaitService();
    }
}
