/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The counts of all queues during the last hour, from which the history of any set of queues can be computed. It keeps
 * the latest counts and the changes between samples, so an idle queue adds nothing to a sample. When the changes exceed
 * their limit, samples are dropped evenly, which lowers the resolution but keeps the hour. Thread-safe.
 */
public final class ActivityHistory {
    public static final Duration SPAN = Duration.ofHours(1);

    /** The approximate heap usage of one queue's change between two samples. */
    private static final int CHANGE_BYTES = 104;

    private final long changesMax;
    private final List<Step> steps = new ArrayList<>();
    private Map<Long, ActivityCounts> latest = Map.of();
    private long latestMillis;
    private boolean isEmpty = true;

    /** The counts of some queues together at one time. */
    public record Sample(long timeMillis, ActivityCounts counts) {}

    /** The time of a sample, and the changes from it to the next sample by queue ID. */
    private record Step(long timeMillis, Map<Long, ActivityCounts> changes) {}

    public ActivityHistory(long bytesMax) {
        this.changesMax = bytesMax / CHANGE_BYTES;
    }

    /**
     * Adds a sample, unless the time is not after that of the previous one.
     *
     * @param counts the counts of all queues by queue ID; not copied, and must not be modified afterward
     */
    public synchronized void add(long timeMillis, Map<Long, ActivityCounts> counts) {
        if (!isEmpty) {
            if (timeMillis <= latestMillis) {
                return;
            }
            steps.add(new Step(latestMillis, changesTo(counts)));
        }
        latest = counts;
        latestMillis = timeMillis;
        isEmpty = false;
        steps.removeIf(step -> step.timeMillis() < timeMillis - SPAN.toMillis());
        while (changeCount() > changesMax) {
            dropSample();
        }
    }

    private Map<Long, ActivityCounts> changesTo(Map<Long, ActivityCounts> counts) {
        var changes = new HashMap<Long, ActivityCounts>();
        counts.forEach((id, now) -> {
            var before = latest.getOrDefault(id, ActivityCounts.NONE);
            if (!now.equals(before)) {
                changes.put(id, now.minus(before));
            }
        });
        return Map.copyOf(changes);
    }

    /** Returns the number of stored changes, which determines the memory usage. */
    synchronized long changeCount() {
        return steps.stream().mapToLong(step -> step.changes().size()).sum();
    }

    /** Drops the sample whose neighbors are closest to each other, and with it the changes of deleted queues. */
    private void dropSample() {
        if (steps.size() == 1) {
            steps.clear();
            return;
        }
        var dropped = 1;
        for (var i = 2; i < steps.size(); i++) {
            if (spanAround(i) < spanAround(dropped)) {
                dropped = i;
            }
        }
        var earlier = steps.get(dropped - 1);
        var merged = new HashMap<>(earlier.changes());
        steps.remove(dropped).changes().forEach((id, change) -> merged.merge(id, change, ActivityCounts::plus));
        merged.keySet().removeIf(id -> !latest.containsKey(id));
        steps.set(dropped - 1, new Step(earlier.timeMillis(), Map.copyOf(merged)));
    }

    private long spanAround(int index) {
        var next = index + 1 < steps.size() ? steps.get(index + 1).timeMillis() : latestMillis;
        return next - steps.get(index - 1).timeMillis();
    }

    /** Returns the combined counts of the given queues, oldest first. Deleted queues do not contribute. */
    public synchronized List<Sample> of(Set<Long> queueIds) {
        if (isEmpty) {
            return List.of();
        }
        var existing = Set.copyOf(queueIds.stream().filter(latest::containsKey).toList());
        var counts = sum(latest, existing);
        var samples = new ArrayList<>(List.of(new Sample(latestMillis, counts)));
        for (var i = steps.size() - 1; i >= 0; i--) {
            counts = counts.minus(sum(steps.get(i).changes(), existing));
            samples.add(new Sample(steps.get(i).timeMillis(), counts));
        }
        Collections.reverse(samples);
        return samples;
    }

    private static ActivityCounts sum(Map<Long, ActivityCounts> byQueue, Set<Long> queueIds) {
        var fewer = queueIds.size() < byQueue.size() ? queueIds : byQueue.keySet();
        return fewer.stream()
                .filter(queueIds::contains)
                .map(id -> byQueue.getOrDefault(id, ActivityCounts.NONE))
                .reduce(ActivityCounts.NONE, ActivityCounts::plus);
    }
}
