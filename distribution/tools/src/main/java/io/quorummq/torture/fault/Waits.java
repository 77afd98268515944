/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.LocalNode;
import java.time.Duration;

/** What faults wait for; in vain is a failure of what was promised. */
final class Waits {
    /** Within this time a cluster is whole again, and whoever is to end has ended. */
    static final Duration WHOLE_MAX = Duration.ofSeconds(90);

    private static final Duration POLL = Duration.ofMillis(100);

    private Waits() {}

    /** Fails, naming what did not come, after so long. */
    static void until(Ground ground, Duration max, String what, Condition condition) throws Exception {
        if (!holdsWithin(ground, max, condition)) {
            throw new FaultFailure("after %d s %s".formatted(max.toSeconds(), what));
        }
    }

    /** Whether it came to hold in that time. */
    static boolean holdsWithin(Ground ground, Duration max, Condition condition) throws Exception {
        var end = System.nanoTime() + max.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() > end) {
                return false;
            }
            ground.pause(POLL);
        }
        return true;
    }

    /** A node ends by itself; gives its exit code. */
    static int end(Ground ground, LocalNode node, String why) throws Exception {
        until(
                ground,
                WHOLE_MAX,
                "%s is still running although %s:%n%s".formatted(node.label(), why, node.lastWords()),
                () -> !node.isAlive());
        return node.exitCode().orElseThrow();
    }

    /** What is waited for. */
    interface Condition {
        boolean holds() throws Exception;
    }
}
