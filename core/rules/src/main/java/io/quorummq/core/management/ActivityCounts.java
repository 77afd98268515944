/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

/** The members of {@link QueueStatistics} that are recorded over time, or a difference between two such sets. */
public record ActivityCounts(
        long visible, long leased, long delayed, long added, long acknowledged, long deadLettered) {
    public static final ActivityCounts NONE = new ActivityCounts(0, 0, 0, 0, 0, 0);

    ActivityCounts plus(ActivityCounts other) {
        return plus(other, 1);
    }

    private ActivityCounts plus(ActivityCounts other, int factor) {
        return new ActivityCounts(
                visible + factor * other.visible,
                leased + factor * other.leased,
                delayed + factor * other.delayed,
                added + factor * other.added,
                acknowledged + factor * other.acknowledged,
                deadLettered + factor * other.deadLettered);
    }

    ActivityCounts minus(ActivityCounts other) {
        return plus(other, -1);
    }
}
