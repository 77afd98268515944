/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.rest.action.ListMerger;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Adds up the histories of a tenant's shards, which take their samples at different times. The result covers the time
 * that all of them cover, because a sum that lacks a shard would show a jump that never happened.
 */
final class SampleMerger {
    static final String TIME = "timeMillis";

    private SampleMerger() {}

    /** Returns the sums at the times of the most detailed history. Each history is ordered by time. */
    static List<Map<String, Object>> merge(List<List<Map<String, Object>>> histories) {
        return histories.stream().max(Comparator.comparingInt(List::size)).orElse(List.of()).stream()
                .filter(sample -> histories.stream().allMatch(history -> covers(history, timeOf(sample))))
                .map(sample -> sumAt(sample, histories))
                .toList();
    }

    private static boolean covers(List<Map<String, Object>> history, long time) {
        return !history.isEmpty() && timeOf(history.get(0)) <= time && time <= timeOf(history.getLast());
    }

    private static Map<String, Object> sumAt(Map<String, Object> sample, List<List<Map<String, Object>>> histories) {
        var time = timeOf(sample);
        var sums = new LinkedHashMap<String, Object>();
        for (var member : sample.keySet()) {
            var sum = histories.stream()
                    .mapToDouble(history -> interpolate(history, member, time))
                    .sum();
            sums.put(member, member.equals(TIME) ? time : Math.round(sum));
        }
        return sums;
    }

    private static double interpolate(List<Map<String, Object>> history, String member, long time) {
        var low = 0;
        var high = history.size() - 1;
        while (high - low > 1) {
            var middle = (low + high) / 2;
            if (timeOf(history.get(middle)) <= time) {
                low = middle;
            } else {
                high = middle;
            }
        }
        var before = history.get(low);
        var after = history.get(high);
        var share = low == high ? 0 : (double) (time - timeOf(before)) / (double) (timeOf(after) - timeOf(before));
        return (1 - share) * (double) ListMerger.number(before, member)
                + share * (double) ListMerger.number(after, member);
    }

    private static long timeOf(Map<String, Object> sample) {
        return ListMerger.number(sample, TIME);
    }
}
