/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

/**
 * The statistics of one queue or the totals of several. They are approximate while messages change state. The four
 * totals from {@code added} on start when this node becomes the leader.
 *
 * @param paged how many of all messages are paged
 * @param oldest when the first visible message was produced, in milliseconds; 0 if there is none
 * @param isCounting whether the counts are provisional, because the messages are still being counted after a start
 */
public record QueueStatistics(
        long visible,
        long leased,
        long delayed,
        long paged,
        long consumers,
        long oldest,
        long added,
        long acknowledged,
        long expired,
        long deadLettered,
        boolean isCounting) {
    public static final QueueStatistics NONE = new QueueStatistics(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, false);

    public long messages() {
        return visible + leased + delayed;
    }

    /** Returns how long the first visible message has waited, in milliseconds. */
    public long age(long now) {
        return oldest == 0 ? 0 : Math.max(0, now - oldest);
    }

    public QueueStatistics plus(QueueStatistics other) {
        return new QueueStatistics(
                visible + other.visible,
                leased + other.leased,
                delayed + other.delayed,
                paged + other.paged,
                consumers + other.consumers,
                oldest == 0 || other.oldest == 0 ? Math.max(oldest, other.oldest) : Math.min(oldest, other.oldest),
                added + other.added,
                acknowledged + other.acknowledged,
                expired + other.expired,
                deadLettered + other.deadLettered,
                isCounting || other.isCounting);
    }
}
