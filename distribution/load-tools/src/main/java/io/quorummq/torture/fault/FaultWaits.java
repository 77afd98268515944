/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.LocalNode;
import java.time.Duration;

/** Helpers with which faults wait for conditions. A timeout counts as a violated guarantee. */
final class FaultWaits {
    /** The time within which a cluster must be healthy again, and a node that is expected to exit must have exited. */
    static final Duration WHOLE_MAX = Duration.ofSeconds(90);

    private static final Duration POLL = Duration.ofMillis(100);

    private FaultWaits() {}

    /** Waits until the condition holds, and fails with the given description after the timeout. */
    static void until(FaultContext ground, Duration max, String what, Condition condition) throws Exception {
        if (!holdsWithin(ground, max, condition)) {
            throw new FaultFailure("after %d s %s".formatted(max.toSeconds(), what));
        }
    }

    /** Returns whether the condition became true within the given time. */
    static boolean holdsWithin(FaultContext ground, Duration max, Condition condition) throws Exception {
        var end = System.nanoTime() + max.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() > end) {
                return false;
            }
            ground.pause(POLL);
        }
        return true;
    }

    /** Waits for a node to exit on its own, and returns its exit code. */
    static int awaitExit(FaultContext ground, LocalNode node, String why) throws Exception {
        until(
                ground,
                WHOLE_MAX,
                "%s is still running although %s:%n%s".formatted(node.label(), why, node.recentOutput()),
                () -> !node.isAlive());
        return node.exitCode().orElseThrow();
    }

    /** A condition to wait for. */
    interface Condition {
        boolean holds() throws Exception;
    }
}
