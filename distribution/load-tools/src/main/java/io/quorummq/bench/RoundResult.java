/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of one benchmark round against one broker.
 *
 * @param drained whether consumers had the opportunity to receive everything that was sent
 * @param missing the number of messages that were confirmed but never received
 * @param foreign the number of received messages that did not belong to this round
 * @param lateness the punctuality of the delayed messages that were received
 * @param fate a description of what happened to the messages if they were not consumed
 * @param server the server's resource usage before and after the round, or empty if it was not requested
 */
record RoundResult(
        BenchTarget target,
        int round,
        DelayGenerator delays,
        List<PhaseMeasurements> figures,
        boolean drained,
        String fate,
        long confirmed,
        long missing,
        long duplicates,
        long foreign,
        LatenessStats lateness,
        Optional<ServerUsageSnapshot.Change> server,
        Map<String, Long> failures) {
    /**
     * Returns whether nothing failed and every confirmed message was received exactly once and not before it was due.
     */
    boolean isClean() {
        return failures.isEmpty() && duplicates == 0 && lateness.early() == 0 && (!drained || missing == 0);
    }
}
