/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.time;

import java.util.Collection;
import java.util.UUID;

/**
 * A member's response to the leader's clock query.
 *
 * @param wallOffsetNanos the member's wall clock, as nanoseconds ahead of this node's monotonic clock
 */
record MemberClock(UUID member, String label, NodeTime time, long wallOffsetNanos) {

    /**
     * Returns the median range of the wall clocks. For an even number of clocks these are the two in the middle, and
     * between them the running cluster time breaks the tie.
     */
    static ClusterClock.WallClockRange medianRange(Collection<MemberClock> clocks) {
        var sorted =
                clocks.stream().mapToLong(MemberClock::wallOffsetNanos).sorted().toArray();
        return new ClusterClock.WallClockRange(sorted[(sorted.length - 1) / 2], sorted[sorted.length / 2]);
    }
}
