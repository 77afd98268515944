/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.LocalNode;
import io.quorummq.replication.consensus.HaltHandler;
import java.util.Set;

/**
 * Checks, in a run of the fault-injection test, that a node exits as documented in the
 * manual after a disk failure.
 */
final class DiskFailureExitCheck {
    private static final Set<Integer> EXIT_CODES = Set.of(HaltHandler.LOG_FAILED, HaltHandler.APPLY_FAILED);

    private DiskFailureExitCheck() {}

    /** Waits for the node to exit, and fails unless it has one of the documented exit codes. */
    static void requireExit(FaultContext context, LocalNode node, String why) throws Exception {
        var exitCode = FaultWaits.awaitExit(context, node, why);
        if (!EXIT_CODES.contains(exitCode)) {
            throw new FaultFailure("%s exited with code %d instead of one of %s after %s:%n%s"
                    .formatted(node.label(), exitCode, EXIT_CODES, why, node.recentOutput()));
        }
        context.note("%s exited with code %d".formatted(node.label(), exitCode));
    }
}
