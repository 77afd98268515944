/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import java.util.Comparator;

/**
 * A place in the order in which delayed messages are delivered: by due time, and then in the order of sending.
 *
 * @param time in milliseconds since the epoch
 */
record DueOrder(long time, long firstId) implements Comparable<DueOrder> {
    /** The place after all messages. */
    static final DueOrder END = after(Long.MAX_VALUE);

    private static final Comparator<DueOrder> ORDER =
            Comparator.comparingLong(DueOrder::time).thenComparingLong(DueOrder::firstId);

    /** Returns the place before all messages that are due at the given time. */
    static DueOrder before(long time) {
        return new DueOrder(time, Long.MIN_VALUE);
    }

    /** Returns the place after all messages that are due at the given time. */
    static DueOrder after(long time) {
        return new DueOrder(time, Long.MAX_VALUE);
    }

    DueOrder min(DueOrder other) {
        return isAfter(other) ? other : this;
    }

    boolean isAfter(DueOrder other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(DueOrder other) {
        return ORDER.compare(this, other);
    }
}
