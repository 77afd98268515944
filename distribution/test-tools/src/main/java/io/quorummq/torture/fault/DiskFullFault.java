/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.time.Duration;
import java.util.Set;

/**
 * A fault that fills one node's disk to the last byte from outside. The node stops serving while the others continue,
 * and it recovers once space is available.
 */
final class DiskFullFault implements Fault {
    private static final Duration FULL_MIN = Duration.ofSeconds(3);
    private static final Duration AGAIN = Duration.ofMillis(200);

    private final FaultTargetRole role;
    private final Duration fullMax;

    /**
     * Creates the fault.
     *
     * @param fullMax the upper limit of the random time for which the disk stays full
     */
    DiskFullFault(FaultTargetRole role, Duration fullMax) {
        this.role = role;
        this.fullMax = fullMax;
    }

    @Override
    public String name() {
        return "disk-full-" + role.label();
    }

    @Override
    public String description() {
        return "the disk of a " + role.label() + " is temporarily filled to the last byte";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.DISKS);
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var node = role.pickNode(context);
        var disk = node.disk();
        var pid = node.pid();
        var full = context.randomDuration(FULL_MIN, fullMax);
        context.note("the disk of %s is full for %d s".formatted(node.label(), full.toSeconds()));
        context.markDisruption();
        try {
            disk.fill();
            context.awaitService();
            var end = System.nanoTime() + full.toNanos();
            while (System.nanoTime() < end) {
                disk.fill(); // Also fill any space that the node has freed in the meantime.
                context.pause(AGAIN);
            }
        } finally {
            disk.freeSpace();
        }
        context.awaitHealthy();
        context.excuseRetainedMessages();
        if (!node.isAlive() || node.pid() != pid) {
            throw new FaultFailure(
                    "%s exited, although it must survive a full disk: %s".formatted(node.label(), node.recentOutput()));
        }
        context.awaitService();
    }
}
