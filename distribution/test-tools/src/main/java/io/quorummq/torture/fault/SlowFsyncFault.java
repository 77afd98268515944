/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.time.Duration;
import java.util.Set;

/**
 * A fault that makes every fsync of one node slow, as on a failing disk. A slow follower must not slow down
 * confirmations, because a majority is still fast. The confirmation rate is compared with the lower of the rates
 * immediately before and after, since the machine may be busy with other work.
 */
final class SlowFsyncFault implements Fault {
    private static final Duration SLOW_MIN = Duration.ofMillis(20);
    private static final Duration SLOW_MAX = Duration.ofMillis(100);
    private static final Duration MEASURED = Duration.ofSeconds(3);
    private static final double RATE_KEPT_MIN = 0.5;
    private static final int MEASUREMENTS_MAX = 3;

    private final FaultTargetRole role;

    SlowFsyncFault(FaultTargetRole role) {
        this.role = role;
    }

    @Override
    public String name() {
        return "slow-sync-" + role.label();
    }

    @Override
    public String description() {
        return "each fsync of a " + role.label() + " takes 20 to 100 ms"
                + (role == FaultTargetRole.FOLLOWER ? "; the confirmation rate must stay about the same" : "");
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.SYNC);
    }

    @Override
    public boolean isCombinable() {
        return role == FaultTargetRole.LEADER;
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        if (role == FaultTargetRole.LEADER) {
            rateWithSlowDisk(context);
            return;
        }
        for (int measurement = 1; ; measurement++) {
            var rates = new Rates(rate(context), rateWithSlowDisk(context), rate(context));
            context.note("confirmations: " + rates);
            if (rates.slow >= RATE_KEPT_MIN * Math.min(rates.before, rates.after)) {
                return;
            }
            if (measurement == MEASUREMENTS_MAX) {
                context.reportLongOutage("a slow follower reduced the confirmation rate in %d measurements: %s"
                        .formatted(measurement, rates));
                return;
            }
        }
    }

    /** Slows down one disk and returns the confirmations per second during that time. */
    private double rateWithSlowDisk(FaultContext context) throws Exception {
        var node = role.pickNode(context);
        var slow = context.randomDuration(SLOW_MIN, SLOW_MAX);
        context.note("each fsync of %s is delayed by %d ms".formatted(node.label(), slow.toMillis()));
        context.markDisruption();
        double during;
        try {
            node.sync().slow(slow);
            during = rate(context);
            context.awaitService();
        } finally {
            node.sync().clearFaults();
        }
        context.awaitHealthy();
        return during;
    }

    private static double rate(FaultContext context) throws InterruptedException {
        var began = System.nanoTime();
        var acknowledged = context.acknowledged();
        context.pause(MEASURED);
        return (context.acknowledged() - acknowledged) * 1e9 / (System.nanoTime() - began);
    }

    private record Rates(double before, double slow, double after) {
        @Override
        public String toString() {
            return "%.0f/s before, %.0f/s meanwhile, %.0f/s after".formatted(before, slow, after);
        }
    }
}
