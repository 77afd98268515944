/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.delay;

import io.quorummq.core.delay.TimingWheel.Bucket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the contents of the delay buckets, the internal queues in which delayed messages wait: how many messages each
 * queue has in each bucket, and when the first of them is due. The index is kept only in memory and is rebuilt from the
 * buckets at every start. Times are in milliseconds since the epoch. Thread-safe.
 */
public final class DelayIndex {
    private final Map<Bucket, BucketContent> buckets = new HashMap<>();
    private final Map<Long, Long> byQueue = new HashMap<>();
    private final Map<Long, Long> found = new HashMap<>();
    private final Map<Long, Long> spared = new HashMap<>();
    private long total;

    /** Records a new message in the bucket for the given queues and due time. */
    public synchronized void add(Bucket bucket, Collection<Long> queues, long due) {
        increment(bucket, queues, due);
        recordRemaining(bucket, due);
    }

    /**
     * Counts a message that was found while scanning the bucket. If the message remains in the bucket, the caller must
     * also call {@link #recordRemaining}.
     */
    public synchronized void count(Bucket bucket, Collection<Long> queues, long due) {
        increment(bucket, queues, due);
        queues.forEach(queue -> addFound(queue, 1));
    }

    private void increment(Bucket bucket, Collection<Long> queues, long due) {
        var content = buckets.computeIfAbsent(bucket, empty -> new BucketContent());
        content.messages++;
        total++;
        for (var queue : queues) {
            var tally = content.tallies.computeIfAbsent(queue, none -> new QueueTally());
            tally.messages++;
            tally.firstDue = Math.min(tally.firstDue, due);
            byQueue.merge(queue, 1L, Long::sum);
        }
    }

    /** Records that a message for the given queues has left the bucket. */
    public synchronized void remove(Bucket bucket, Collection<Long> queues) {
        var content = buckets.get(bucket);
        if (content == null) {
            queues.forEach(queue -> addFound(queue, 1));
            return;
        }
        if (content.messages > 0) {
            content.messages--;
            total--;
        }
        for (var queue : queues) {
            var tally = content.tallies.get(queue);
            if (tally == null) {
                addFound(queue, 1);
            } else {
                subtract(queue, 1);
                if (--tally.messages == 0) {
                    content.tallies.remove(queue);
                }
            }
        }
    }

    /** Clears the bucket's entry before the bucket is recounted. */
    public synchronized void reset(Bucket bucket) {
        var content = buckets.remove(bucket);
        if (content != null) {
            total -= content.messages;
            content.tallies.forEach((queue, tally) -> {
                subtract(queue, tally.messages);
                addFound(queue, -tally.messages);
            });
        }
    }

    /**
     * Resets the bucket's first due time before the bucket is scanned. The caller must report the messages that remain
     * with {@link #recordRemaining}.
     *
     * @return the {@link #firstDue(Bucket)} before the reset
     */
    public synchronized long beginScan(Bucket bucket) {
        var first = firstDue(bucket);
        var content = buckets.get(bucket);
        if (content != null) {
            content.firstDue = Long.MAX_VALUE;
        }
        return first;
    }

    /**
     * Returns when the bucket's first message is due, or {@link Long#MAX_VALUE} if that is unknown or the bucket is
     * empty.
     */
    public synchronized long firstDue(Bucket bucket) {
        var content = buckets.get(bucket);
        return content == null ? Long.MAX_VALUE : content.firstDue;
    }

    /** Records that a message with the given due time remains in the bucket. */
    public synchronized void recordRemaining(Bucket bucket, long due) {
        if (due != Long.MAX_VALUE) {
            var content = buckets.computeIfAbsent(bucket, empty -> new BucketContent());
            content.firstDue = Math.min(content.firstDue, due);
        }
    }

    /**
     * Removes the queue's counts from all buckets and returns the affected buckets. Its messages still occupy space in
     * them.
     */
    public synchronized List<Bucket> clear(long queue) {
        if (byQueue.remove(queue) != null) {
            spared.putIfAbsent(queue, 0L);
        }
        var held = new ArrayList<Bucket>();
        buckets.forEach((bucket, content) -> {
            if (content.tallies.remove(queue) != null) {
                held.add(bucket);
            }
        });
        return held;
    }

    /** Returns the buckets that hold messages of the queue. */
    public synchronized List<Bucket> bucketsOf(long queue) {
        return buckets.entrySet().stream()
                .filter(entry -> entry.getValue().tallies.containsKey(queue))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the buckets that must be scanned by the given time, the most urgent first. */
    public synchronized List<Bucket> toVisit(long now) {
        return buckets.entrySet().stream()
                .filter(entry -> entry.getValue().firstDue != Long.MAX_VALUE
                        && entry.getKey().visitAt(entry.getValue().firstDue) <= now)
                .sorted(Comparator.comparingLong(entry -> entry.getValue().firstDue))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns how many messages of the queue are in buckets. */
    public synchronized long count(long queue) {
        return byQueue.getOrDefault(queue, 0L);
    }

    /** Returns how many messages are known to be in the bucket, including those of deleted queues. */
    public synchronized long messages(Bucket bucket) {
        var content = buckets.get(bucket);
        return content == null ? 0 : content.messages;
    }

    /** Returns how many messages are in all buckets. */
    public synchronized long total() {
        return total;
    }

    /**
     * Returns when the queue's first message in a bucket is due. The result is approximate while messages are being
     * moved.
     */
    public synchronized OptionalLong firstDueOf(long queue) {
        if (!byQueue.containsKey(queue)) {
            // Fast path for most queues, since every metrics scrape calls this for each queue.
            return OptionalLong.empty();
        }
        return buckets.values().stream()
                .map(content -> content.tallies.get(queue))
                .filter(tally -> tally != null)
                .mapToLong(tally -> tally.firstDue)
                .min();
    }

    /**
     * Returns the bucket in which a message cannot overtake the earlier messages of its queues, if they have any. That is the one for its time in the
     * coarsest ring with such a message, because after an outage the finer rings are emptied first.
     *
     * @param now coarse buckets that are already being emptied by then do not count, or they would never be empty
     *
     */
    public synchronized Optional<Bucket> behindEarlier(Collection<Long> queues, long due, long now) {
        if (queues.stream().noneMatch(byQueue::containsKey)) {
            return Optional.empty();
        }
        return buckets.entrySet().stream()
                .filter(entry -> entry.getValue().hasDueBy(queues, due))
                .map(Map.Entry::getKey)
                .filter(bucket -> bucket.isFine() || bucket.visitAt(due) > now)
                .reduce((one, other) -> one.isFinerThan(other) ? other : one)
                .map(earlier -> earlier.ring().at(due));
    }

    /**
     * Returns when the first message in any bucket is due. The result is approximate while messages are being moved.
     */
    public synchronized OptionalLong firstDue() {
        return buckets.values().stream()
                .filter(content -> content.messages > 0 && content.firstDue != Long.MAX_VALUE)
                .mapToLong(content -> content.firstDue)
                .min();
    }

    /**
     * Returns the number of messages in the buckets whose first message is due between the two times. The end is
     * exclusive.
     */
    public synchronized long countBetween(long from, long until) {
        return buckets.values().stream()
                .filter(content -> content.firstDue >= from && content.firstDue < until)
                .mapToLong(content -> content.messages)
                .sum();
    }

    /** Returns how many messages of a queue were in the buckets without having been {@linkplain #add added}. */
    public synchronized long found(long queue) {
        return found.getOrDefault(queue, 0L);
    }

    /**
     * Returns how many messages of a queue were found after it had been {@linkplain #clear cleared}. They were sent during
     * the purge, which removed them from the index but not from their buckets.
     */
    public synchronized long spared(long queue) {
        return spared.getOrDefault(queue, 0L);
    }

    /** Forgets the {@link #found} and {@link #spared} counts of a deleted queue. */
    public synchronized void forgetFound(long queue) {
        found.remove(queue);
        spared.remove(queue);
    }

    private void addFound(long queue, long messages) {
        (spared.containsKey(queue) ? spared : found).merge(queue, messages, Long::sum);
    }

    private void subtract(long queue, long messages) {
        byQueue.computeIfPresent(queue, (id, count) -> count > messages ? (@Nullable Long) (count - messages) : null);
    }

    private static final class BucketContent {
        private final Map<Long, QueueTally> tallies = new HashMap<>();
        private long messages;
        private long firstDue = Long.MAX_VALUE;

        boolean hasDueBy(Collection<Long> queues, long time) {
            for (var queue : queues) {
                var tally = tallies.get(queue);
                if (tally != null && tally.firstDue <= time) {
                    return true;
                }
            }
            return false;
        }
    }

    private static final class QueueTally {
        private long messages;
        private long firstDue = Long.MAX_VALUE;
    }
}
