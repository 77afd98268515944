/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of a broker's statistics on delayed messages and leases (the visibility timeouts of received messages).
 * The counters restart with each broker.
 *
 * @param at the time of the snapshot on the cluster clock
 * @param delayed the number of delayed messages by due time; contains every horizon
 * @param next when the first delayed message is due, which is in the past if it is overdue; approximate while
 *     messages are being moved
 * @param delivered the delayed messages that became visible, grouped by lateness in ascending order
 * @param moves how many messages were moved from one bucket to another
 * @param counted whether {@code delayed} already includes all messages that the previous broker left
 * @param leases the leases of CMQ callers
 */
public record TimingStatistics(
        Instant at,
        Map<DelayHorizon, Long> delayed,
        Optional<Instant> next,
        List<LatenessCount> delivered,
        long moves,
        boolean counted,
        LeaseStatistics leases) {
    /** Makes defensive copies of the collections. */
    public TimingStatistics {
        delayed = Map.copyOf(delayed);
        delivered = List.copyOf(delivered);
        if (delayed.size() != DelayHorizon.values().length) {
            throw new IllegalArgumentException(
                    "the counts of delayed messages must include every DelayHorizon, but are " + delayed);
        }
    }

    /**
     * The number of delayed messages that became visible within one lateness class.
     *
     * @param lateAtMost the upper bound of the class, whose lower bound is that of the previous class; empty for
     *     the last, unbounded class
     */
    public record LatenessCount(Optional<Duration> lateAtMost, long messages) {}

    /**
     * Statistics on the leases of all queues.
     *
     * @param messages the number of leased messages
     * @param bytes the memory that these messages use
     * @param expired the number of leases that have expired
     */
    public record LeaseStatistics(long messages, long bytes, long expired) {}

    /** Returns the number of delayed messages in the given {@link DelayHorizon}. */
    public long delayed(DelayHorizon horizon) {
        return delayed.getOrDefault(horizon, 0L);
    }

    /** Returns the time until the first delayed message is due, which is negative if it is overdue. */
    public Optional<Duration> untilNext() {
        return next.map(due -> Duration.between(at, due));
    }
}
