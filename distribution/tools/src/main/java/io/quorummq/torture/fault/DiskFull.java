/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.Need;
import java.time.Duration;
import java.util.Set;

/**
 * A fault that fills one node's disk to the last byte from outside. The node stops serving while the others continue,
 * and it recovers once space is available.
 */
final class DiskFull implements Fault {
    private static final Duration FULL_MIN = Duration.ofSeconds(3);
    private static final Duration AGAIN = Duration.ofMillis(200);

    private final Role role;
    private final Duration fullMax;

    /**
     * Creates the fault.
     *
     * @param fullMax the upper limit of the random time for which the disk stays full
     */
    DiskFull(Role role, Duration fullMax) {
        this.role = role;
        this.fullMax = fullMax;
    }

    @Override
    public String name() {
        return "disk-full-" + role.word();
    }

    @Override
    public String about() {
        return "the disk of a " + role.word() + " is temporarily filled to the last byte";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.DISKS);
    }

    @Override
    public void strike(Ground ground) throws Exception {
        var node = role.draw(ground);
        var disk = node.disk();
        var pid = node.pid();
        var full = ground.draw(FULL_MIN, fullMax);
        ground.note("the disk of %s is full for %d s".formatted(node.label(), full.toSeconds()));
        ground.broken();
        try {
            disk.fill();
            ground.awaitService();
            var end = System.nanoTime() + full.toNanos();
            while (System.nanoTime() < end) {
                disk.fill(); // Also fill any space that the node has freed in the meantime.
                ground.pause(AGAIN);
            }
        } finally {
            disk.makeRoom();
        }
        ground.awaitWhole();
        if (!node.isAlive() || node.pid() != pid) {
            throw new FaultFailure(
                    "%s exited, although it must survive a full disk: %s".formatted(node.label(), node.lastWords()));
        }
        ground.awaitService();
    }
}
