/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.Need;
import java.time.Duration;
import java.util.Set;

/**
 * A fault that makes every fsync of one node slow, as on a failing disk. A slow follower must not slow down
 * confirmations, because a majority is still fast. The confirmation rate is compared with the lower of the rates
 * immediately before and after, since the machine may be busy with other work.
 */
final class SlowSync implements Fault {
    private static final Duration SLOW_MIN = Duration.ofMillis(20);
    private static final Duration SLOW_MAX = Duration.ofMillis(100);
    private static final Duration MEASURED = Duration.ofSeconds(3);
    private static final double RATE_KEPT_MIN = 0.5;
    private static final int MEASUREMENTS_MAX = 3;

    private final Role role;

    SlowSync(Role role) {
        this.role = role;
    }

    @Override
    public String name() {
        return "slow-sync-" + role.word();
    }

    @Override
    public String about() {
        return "each fsync of a " + role.word() + " takes 20 to 100 ms"
                + (role == Role.FOLLOWER ? "; the confirmation rate must stay about the same" : "");
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.SYNC);
    }

    @Override
    public boolean strikesBesideOthers() {
        return role == Role.LEADER;
    }

    @Override
    public void strike(Ground ground) throws Exception {
        if (role == Role.LEADER) {
            slowed(ground);
            return;
        }
        for (int measurement = 1; ; measurement++) {
            var rates = new Rates(rate(ground), slowed(ground), rate(ground));
            ground.note("confirmations: " + rates);
            if (rates.slow >= RATE_KEPT_MIN * Math.min(rates.before, rates.after)) {
                return;
            }
            if (measurement == MEASUREMENTS_MAX) {
                throw new FaultFailure("a slow follower reduced the confirmation rate in %d measurements: %s"
                        .formatted(measurement, rates));
            }
        }
    }

    /** Slows down one disk and returns the confirmations per second during that time. */
    private double slowed(Ground ground) throws Exception {
        var node = role.draw(ground);
        var slow = ground.draw(SLOW_MIN, SLOW_MAX);
        ground.note("each fsync of %s is delayed by %d ms".formatted(node.label(), slow.toMillis()));
        ground.broken();
        double during;
        try {
            node.sync().slow(slow);
            during = rate(ground);
            ground.awaitService();
        } finally {
            node.sync().normal();
        }
        ground.awaitWhole();
        return during;
    }

    private static double rate(Ground ground) throws InterruptedException {
        var began = System.nanoTime();
        var acknowledged = ground.acknowledged();
        ground.pause(MEASURED);
        return (ground.acknowledged() - acknowledged) * 1e9 / (System.nanoTime() - began);
    }

    private record Rates(double before, double slow, double after) {
        @Override
        public String toString() {
            return "%.0f/s before, %.0f/s meanwhile, %.0f/s after".formatted(before, slow, after);
        }
    }
}
