/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.delay.TimingWheel;
import io.quorummq.core.delay.TimingWheel.Bucket;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Orders the delay buckets that a previous leader left by the due times of their messages. A bucket's place in its
 * ring does not tell that after a long outage, because the oldest buckets then look like the most distant ones.
 *
 * @param isLate whether producers have had time to put new messages between the overdue buckets
 */
record StoredBucketOrder(DeliveryPlanner planner, long now, boolean isLate) {
    StoredBucketOrder late() {
        return new StoredBucketOrder(planner, now, true);
    }

    /** Returns fine buckets before coarse ones, and those of each ring with the earliest first. */
    List<BucketQueue> sort(Collection<BucketQueue> buckets) {
        var rings = byTime(buckets, now).stream()
                .collect(
                        Collectors.groupingBy(queue -> queue.bucket().ring(), LinkedHashMap::new, Collectors.toList()));
        return rings.values().stream()
                .flatMap(ring -> byTime(ring, oldestOfLast(ring)).stream())
                .toList();
    }

    /** Returns the ring's first bucket if its time has come, and the previous leader may have moved a part of it. */
    Optional<BucketQueue> interrupted(Collection<BucketQueue> buckets, TimingWheel.Ring ring) {
        return timed(buckets, ring)
                .findFirst()
                .filter(coarse -> mayBeMovedInPart(coarse, buckets))
                .map(TimedBucket::queue);
    }

    /** Returns the buckets whose time has come, each with the time after which other messages must wait for its count. */
    Map<Bucket, Long> overdue(Collection<BucketQueue> buckets) {
        return buckets.stream()
                .map(queue -> queue.bucket().ring())
                .distinct()
                .flatMap(ring ->
                        timed(buckets, ring).takeWhile(first -> first.bucket().visitAt(first.start()) <= now))
                .collect(Collectors.toMap(TimedBucket::bucket, first -> Math.max(now, first.start() - 1)));
    }

    private boolean mayBeMovedInPart(TimedBucket coarse, Collection<BucketQueue> buckets) {
        var bucket = coarse.bucket();
        var start = coarse.start();
        if (start > now) {
            return false;
        }
        var finer = bucket.finerRing();
        var times = timed(buckets, finer).map(TimedBucket::time).toList();
        // Older messages in the finer ring show that the previous leader stopped before the move was due.
        var from = bucket.visitAt(start) - finer.past() * finer.width().toMillis();
        return times.stream().anyMatch(time -> bucket.spanStart(time) == start)
                && times.stream().allMatch(time -> time >= from);
    }

    private record TimedBucket(BucketQueue queue, long time) {
        Bucket bucket() {
            return queue.bucket();
        }

        long start() {
            return bucket().spanStart(time);
        }
    }

    /** Returns the ring's buckets that have messages, in order. Each is read only when it is needed. */
    private Stream<TimedBucket> timed(Collection<BucketQueue> buckets, TimingWheel.Ring ring) {
        return sort(buckets.stream()
                        .filter(queue -> queue.bucket().ring().equals(ring))
                        .toList())
                .stream()
                .flatMap(queue -> timeOf(queue).stream().mapToObj(time -> new TimedBucket(queue, time)));
    }

    private static List<BucketQueue> byTime(Collection<BucketQueue> buckets, long time) {
        return buckets.stream()
                .sorted(Comparator.comparing(BucketQueue::bucket, TimingWheel.byTime(time)))
                .toList();
    }

    /** Returns the oldest time among the overdue buckets at the ring's end. After a failover, it reads only one. */
    private long oldestOfLast(List<BucketQueue> ring) {
        var oldest = now;
        for (var queue : ring.reversed()) {
            var time = timeOf(queue).orElse(now);
            if (time > now && (!isLate || queue.bucket().ring().equals(TimingWheel.COARSE_RINGS.getFirst()))) {
                break;
            }
            oldest = Math.min(oldest, time);
        }
        return oldest;
    }

    /** Returns the time of one of the first messages. A purge or a new retention changes the time of a message. */
    private OptionalLong timeOf(BucketQueue queue) {
        try (var reader = new BucketReader(queue, planner)) {
            return reader.next().stream()
                    .mapToLong(BucketEntry::wake)
                    .filter(wake -> wake > 0 && queue.bucket().covers(wake))
                    .findFirst();
        } catch (IllegalStateException unreadable) {
            return OptionalLong.empty(); // The scheduler reports this when it counts the bucket, and tries again.
        }
    }
}
