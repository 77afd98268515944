/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.delay.DelayIndex;
import io.quorummq.core.delay.TimingWheel.Bucket;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Manages the minute buckets (internal queues of delayed messages) whose time has come. They are read ahead, and each
 * message is moved to its queues when it is due. Not thread-safe.
 */
final class OpenBuckets implements AutoCloseable {
    private static final long MOVE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long READ_NANOS = TimeUnit.MILLISECONDS.toNanos(40);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int BATCH_MESSAGES = 256;
    private static final int BUCKETS_MAX = 3;
    private static final long BUCKET_BYTES_MIN = 4 << 20;

    private final DelayDestinations destinations;
    private final DelayIndex index;
    private final DeliveryPlanner planner;
    private final DelayedMessageMover mover;
    private final long memoryBytes;
    private final InstantSource clock;
    private final Map<Bucket, BucketWindow> open = new LinkedHashMap<>();
    private final Map<Bucket, Retry> retries = new HashMap<>();

    OpenBuckets(
            DelayDestinations destinations,
            DelayIndex index,
            DeliveryPlanner planner,
            DelayedMessageMover mover,
            long memoryBytes,
            InstantSource clock) {
        this.destinations = destinations;
        this.index = index;
        this.planner = planner;
        this.mover = mover;
        this.memoryBytes = memoryBytes;
        this.clock = clock;
    }

    /**
     * A scheduled retry of messages that could not be moved.
     *
     * @param due the earliest due time of those messages
     */
    private record Retry(long atNanos, long due) {}

    boolean isEmpty() {
        return open.isEmpty();
    }

    boolean contains(Bucket bucket) {
        return open.containsKey(bucket);
    }

    /** Returns whether another due bucket can be opened. */
    boolean canOpen() {
        return open.size() < BUCKETS_MAX;
    }

    /** Returns whether an open bucket has messages that have not been counted yet. */
    boolean isCounting() {
        return open.values().stream().anyMatch(BucketWindow::isCounting);
    }

    /** Returns whether a bucket can be opened for counting, in addition to those that are due. */
    boolean canOpenForCounting() {
        return open.size() <= BUCKETS_MAX;
    }

    /**
     * Opens a bucket.
     *
     * @param census counts the messages as they are first read, or null if the bucket is already counted
     */
    void open(BucketQueue queue, @Nullable BucketCounter census) {
        open.put(queue.bucket(), new BucketWindow(queue, planner, index, census));
    }

    /** Returns whether more messages may be due by the given time. */
    boolean isMoreDue(long now) {
        return open.values().stream()
                .anyMatch(bucket -> !bucket.isAtEnd() || bucket.firstDue().orElse(Long.MAX_VALUE) <= now);
    }

    /** Moves the due messages before the given time for a limited time, and returns whether more are due. */
    boolean moveDue(long before) {
        var deadline = System.nanoTime() + MOVE_NANOS;
        var isMoreDue = moveSome(before);
        while (isMoreDue && System.nanoTime() < deadline) {
            isMoreDue = moveSome(before);
        }
        return isMoreDue;
    }

    private boolean moveSome(long before) {
        var until = Math.min(clock.millis(), before - 1);
        for (var bucket : open.values()) {
            until = Math.min(until, bucket.holdsBackFrom() - 1);
        }
        var batch = new ArrayList<BucketEntry>();
        while (batch.size() < BATCH_MESSAGES) {
            var earliest = open.values().stream()
                    .filter(bucket -> bucket.firstDue().isPresent())
                    .min(Comparator.comparing(BucketWindow::first, BucketEntry.BY_TIME));
            if (earliest.isEmpty() || earliest.get().first().wake() > until) {
                break;
            }
            batch.add(earliest.get().takeFirst());
        }
        if (!batch.isEmpty()) {
            move(batch);
        }
        return !batch.isEmpty();
    }

    private void move(List<BucketEntry> messages) {
        var failed = new HashSet<>(mover.move(List.copyOf(messages)));
        for (var waiting : messages) {
            var bucket = waiting.bucket().bucket();
            var read = open.get(bucket);
            if (failed.contains(waiting)) {
                retryLater(bucket, waiting.wake());
                if (read != null) {
                    read.markFailed(waiting);
                }
            } else if (read != null) {
                read.markMoved(waiting);
            }
        }
    }

    /** Schedules a retry for the messages of a bucket that could not be moved, given their earliest due time. */
    void retryLater(Bucket bucket, long due) {
        retries.merge(
                bucket,
                new Retry(System.nanoTime() + RETRY_NANOS, due),
                (known, added) -> new Retry(known.atNanos, Math.min(known.due, added.due)));
    }

    /**
     * Starts the retries that are due. Failed messages wait on their pages, so that memory and the limited number of
     * open buckets remain available for messages that can be moved.
     */
    void retry() {
        var now = System.nanoTime();
        retries.entrySet().removeIf(entry -> {
            if (entry.getValue().atNanos - now > 0) {
                return false;
            }
            var read = open.get(entry.getKey());
            if (read == null) {
                index.recordRemaining(entry.getKey(), entry.getValue().due);
            } else {
                read.retry();
            }
            return true;
        });
    }

    /**
     * Returns the earliest due time of the messages that were read but not delivered, or {@link Long#MAX_VALUE} if
     * there are none.
     */
    long firstDue() {
        return LongStream.concat(
                        open.values().stream().flatMapToLong(bucket -> bucket.firstDue().stream()),
                        retries.values().stream().mapToLong(Retry::due))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Continues reading for a limited time and closes the buckets that have nothing due soon. Returns whether there is
     * more to read.
     */
    boolean read() {
        var more = false;
        for (var bucket : List.copyOf(open.values())) {
            var now = clock.millis();
            bucket.read(now, bytesMax(bucket), System.nanoTime() + READ_NANOS);
            if (bucket.isDone(now)) {
                close(bucket);
            } else {
                more |= !bucket.isAtEnd();
            }
        }
        return more;
    }

    /** Returns the memory that a bucket may use: whatever the others leave free, but always enough to make progress. */
    private long bytesMax(BucketWindow bucket) {
        var others = open.values().stream()
                .filter(other -> other != bucket)
                .mapToLong(BucketWindow::bytes)
                .sum();
        return Math.max(BUCKET_BYTES_MIN, memoryBytes - destinations.hidden().delayedBytes() - others);
    }

    /** Drops these messages because other work is handling them. */
    void withdraw(Collection<BucketEntry> messages) {
        for (var waiting : messages) {
            var bucket = open.get(waiting.bucket().bucket());
            if (bucket != null) {
                bucket.withdraw(waiting);
            }
        }
    }

    /** Closes all buckets and marks them to be reopened immediately. Returns those that were not fully counted. */
    List<BucketQueue> reset() {
        retries.clear();
        var uncounted = open.values().stream()
                .filter(BucketWindow::isCounting)
                .map(BucketWindow::queue)
                .toList();
        var all = List.copyOf(open.keySet());
        close();
        all.forEach(bucket -> index.recordRemaining(bucket, 0));
        return uncounted;
    }

    private void close(BucketWindow bucket) {
        open.remove(bucket.queue().bucket());
        bucket.close();
    }

    @Override
    public void close() {
        List.copyOf(open.values()).forEach(this::close);
    }
}
