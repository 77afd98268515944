/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The periods during which the cluster was disrupted in a run of the fault-injection test,
 * which the history checker takes into account. A period may be reported as it begins or afterward.
 */
final class DisruptionPeriods {
    static final long NEVER = Long.MAX_VALUE;
    /** For this long after a disruption, a client may keep using a session that no longer exists. */
    static final long FELT_NANOS_MAX = 90_000_000_000L;

    /** Maps the start of each period to its end. The periods do not overlap. */
    private final TreeMap<Long, Long> ends = new TreeMap<>();

    /** The start times of all disruptions, including those that began during another. */
    private final List<Long> beginnings = new ArrayList<>();

    private long brokenSince = NEVER;

    /** Records that a disruption begins now, possibly during an ongoing one. */
    synchronized void begin(long now) {
        brokenSince = Math.min(brokenSince, now);
        beginnings.add(now);
    }

    /** Records that all ongoing disruptions have ended. */
    synchronized void end(long now) {
        if (brokenSince != NEVER) {
            merge(brokenSince, now);
            brokenSince = NEVER;
        }
    }

    /** Records a disruption during the given period, with both bounds inclusive. */
    synchronized void add(long from, long until) {
        if (isUndisrupted(from, until)) {
            beginnings.add(from);
        }
        merge(from, until);
    }

    private void merge(long from, long until) {
        var begin = from;
        var end = until;
        var before = ends.floorEntry(end);
        while (before != null && before.getValue() >= begin) {
            begin = Math.min(begin, before.getKey());
            end = Math.max(end, before.getValue());
            ends.remove(before.getKey());
            before = ends.floorEntry(end);
        }
        ends.put(begin, end);
    }

    /** Returns whether there was no disruption at any point in the given period, with both bounds inclusive. */
    synchronized boolean isUndisrupted(long from, long until) {
        Map.Entry<Long, Long> before = ends.floorEntry(until);
        return brokenSince > until && (before == null || before.getValue() < from);
    }

    /**
     * Returns the start of the undisrupted period that contains the given time, or that time itself if it falls within
     * a disruption.
     */
    synchronized long undisruptedSince(long time) {
        Map.Entry<Long, Long> before = ends.floorEntry(time);
        if (brokenSince <= time) {
            return time;
        }
        return before == null ? Long.MIN_VALUE : Math.min(before.getValue(), time);
    }

    /**
     * Returns, in ascending order, the start times of the disruptions that may still have affected clients at or after
     * the given time.
     */
    synchronized long[] startsAffecting(long from) {
        return beginnings.stream()
                .mapToLong(begin -> begin)
                .filter(begin -> begin >= from - FELT_NANOS_MAX)
                .sorted()
                .toArray();
    }
}
