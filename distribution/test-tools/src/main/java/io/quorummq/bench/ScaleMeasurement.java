/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.util.Optional;

/**
 * The result of one round of {@code bench scale} on one cluster.
 *
 * @param messagesPerSecond the lower of the rates at which messages were confirmed and received
 * @param messagesPerEntry the confirmed messages divided by the Raft log entries, which also hold the acknowledgements
 * @param failures describes lost and duplicated messages and failed operations; empty if there were none
 */
record ScaleMeasurement(
        double messagesPerSecond, double messagesPerEntry, CpuSample.Usage cpu, boolean hadElection, String failures) {
    /** A node cannot use its whole quota, because what it leaves unused in one period is lost. */
    private static final double QUOTA_USED_MIN = 0.8;

    private static final double SPARE_CORES_MIN = 0.1;

    double busiestNodeMicrosPerMessage() {
        return cpu.busiestNode() * 1e6 / Math.max(1, messagesPerSecond);
    }

    /** Returns why something other than the given quota may have limited the throughput, if so. */
    Optional<String> flaw(double quota) {
        if (!failures.isEmpty() || messagesPerSecond == 0) {
            return Optional.of(failures.isEmpty() ? "no message was delivered" : failures);
        }
        if (hadElection) {
            return Optional.of("a shard held an election");
        }
        if (cpu.spare() < SPARE_CORES_MIN) {
            return Optional.of("the load generator ran out of CPU");
        }
        return cpu.busiestNode() < QUOTA_USED_MIN * quota ? Optional.of("no node reached its quota") : Optional.empty();
    }
}
