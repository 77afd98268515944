/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.Need;
import java.time.Duration;
import java.util.Set;

/** Somebody else fills the disk of one node to the last byte; the node steps aside, the others serve, and with room it comes back. */
final class DiskFull implements Fault {
    private static final Duration FULL_MIN = Duration.ofSeconds(3);
    private static final Duration AGAIN = Duration.ofMillis(200);

    private final Role role;
    private final Duration fullMax;

    /** @param fullMax how long the disk stays full at most; drawn */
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
                disk.fill(); // what the node gave up to make room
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
