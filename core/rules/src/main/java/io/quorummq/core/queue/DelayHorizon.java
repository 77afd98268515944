/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;

/**
 * Classifies delayed messages by how far in the future they are due. Paged messages are classified by the first message
 * of their bucket (the internal queue in which they wait), so they may be due up to one bucket span later than their
 * horizon indicates: a minute, an hour or a day, depending on the bucket.
 */
public enum DelayHorizon {
    /** Held in memory in their queues, because they are due within two minutes or are unpaged for another reason. */
    MEMORY("memory", Duration.ZERO),
    /** Due within a minute, overdue, or currently being read from their bucket. */
    MINUTE("1m", Duration.ofMinutes(1)),
    /** Due within an hour. */
    HOUR("1h", Duration.ofHours(1)),
    /** Due within a day. */
    DAY("1d", Duration.ofDays(1)),
    /** Due within thirty days. */
    MONTH("30d", Duration.ofDays(30)),
    /** Due after more than thirty days. */
    LATER("later", Duration.ZERO);

    private final String label;
    private final Duration reach;

    DelayHorizon(String label, Duration reach) {
        this.label = label;
        this.reach = reach;
    }

    /** Returns the label of this horizon in metrics and statistics. */
    public String label() {
        return label;
    }

    /** Counts the messages that are due between two times, in milliseconds since the epoch. The end is exclusive. */
    @FunctionalInterface
    public interface IntervalCounter {
        /** Returns the number of messages that are due in the interval. */
        long between(long from, long until);
    }

    /**
     * Counts all delayed messages by horizon.
     *
     * @param inMemory the number of messages that wait in memory
     * @param inBuckets the number of messages in buckets
     * @param buckets counts the messages in the buckets that are not being read
     */
    public static Map<DelayHorizon, Long> classify(
            Instant now, long inMemory, long inBuckets, IntervalCounter buckets) {
        var sorted = new EnumMap<DelayHorizon, Long>(DelayHorizon.class);
        sorted.put(MEMORY, inMemory);
        var from = now.plus(MINUTE.reach).toEpochMilli();
        var rest = inBuckets;
        for (var horizon : new DelayHorizon[] {HOUR, DAY, MONTH}) {
            var until = now.plus(horizon.reach).toEpochMilli();
            var count = buckets.between(from, until);
            sorted.put(horizon, count);
            rest -= count;
            from = until;
        }
        var later = buckets.between(from, Long.MAX_VALUE);
        sorted.put(LATER, later);
        // The counts are not a consistent snapshot while messages are being moved.
        sorted.put(MINUTE, Math.max(0, rest - later));
        return sorted;
    }
}
