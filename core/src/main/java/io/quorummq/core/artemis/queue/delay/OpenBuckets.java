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
import java.util.Objects;
import java.util.Set;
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

    /** For each closed bucket with messages that could not be moved, the earliest due time of those messages. */
    private final Map<Bucket, Long> failed = new HashMap<>();

    /** The destinations that were found full since the last retry. */
    private final Set<List<Long>> fullQueues = new HashSet<>();

    private @Nullable Retry retry;

    /** Whether a move has failed since the last retry although its destinations were not full. */
    private boolean hasOtherFailure;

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
     * The next retry of all messages that could not be moved.
     *
     * @param failedAt the time of the first failure since the last retry
     */
    private record Retry(long atNanos, long failedAt) {
        Retry(long failedAt) {
            this(System.nanoTime() + RETRY_NANOS, failedAt);
        }
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    boolean contains(Bucket bucket) {
        return open.containsKey(bucket);
    }

    /** Returns whether a bucket with the given first due time can be opened, after closing later ones if necessary. */
    boolean makeRoomFor(long due) {
        while (open.size() >= BUCKETS_MAX) {
            if (!closeLastAfter(due)) {
                return false;
            }
        }
        return true;
    }

    /** Closes the bucket that is needed last, and returns true, if it has nothing due by the given time. */
    boolean closeLastAfter(long time) {
        var last = open.values().stream()
                .filter(bucket -> !bucket.isCounting() && bucket.nextDue() > time)
                .max(Comparator.comparingLong(BucketWindow::nextDue));
        last.ifPresent(this::close);
        return last.isPresent();
    }

    /** Returns whether an open bucket has messages that have not been counted yet. */
    boolean isCounting() {
        return open.values().stream().anyMatch(BucketWindow::isCounting);
    }

    boolean isCounting(Bucket bucket) {
        var window = open.get(bucket);
        return window != null && window.isCounting();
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
        open.put(queue.bucket(), new BucketWindow(queue, planner, index, census, fullQueues));
    }

    /** Returns the earliest time at which the next message may be due, apart from those that wait for a retry. */
    long nextDue() {
        return open.values().stream().mapToLong(BucketWindow::nextDue).min().orElse(Long.MAX_VALUE);
    }

    /** Moves the messages up to the given place for a limited time, and returns whether more are due. */
    boolean moveDue(DueOrder last) {
        var deadline = System.nanoTime() + MOVE_NANOS;
        var isMoreDue = moveSome(last);
        while (isMoreDue && System.nanoTime() < deadline) {
            isMoreDue = moveSome(last);
        }
        return isMoreDue;
    }

    private boolean moveSome(DueOrder last) {
        var until = open.values().stream().map(BucketWindow::holdsBackAfter).reduce(last, DueOrder::min);
        var batch = new ArrayList<BucketEntry>();
        while (batch.size() < BATCH_MESSAGES) {
            var earliest = open.values().stream()
                    .flatMap(bucket -> bucket.first().stream())
                    .min(BucketEntry.BY_TIME)
                    .filter(first -> !first.order().isAfter(until));
            if (earliest.isEmpty()) {
                break;
            }
            batch.add(windowOf(earliest.get()).takeFirst());
        }
        if (!batch.isEmpty()) {
            move(batch);
        }
        return !batch.isEmpty();
    }

    private BucketWindow windowOf(BucketEntry waiting) {
        return Objects.requireNonNull(open.get(waiting.bucket().bucket()));
    }

    private void move(List<BucketEntry> messages) {
        var stuck = new HashSet<>(mover.move(messages, true, fullQueues));
        for (var waiting : messages) {
            if (stuck.contains(waiting)) {
                windowOf(waiting).markFailed(waiting);
                hasOtherFailure |= !fullQueues.contains(waiting.ticket().queues());
                scheduleRetry();
            } else {
                windowOf(waiting).markMoved(waiting);
            }
        }
    }

    /** Schedules a retry for the messages of a coarse bucket that could not be moved, given their earliest due time. */
    void retryCascade(Bucket bucket, long due) {
        hasOtherFailure |= due != Long.MAX_VALUE;
        retryLater(bucket, due);
    }

    private void retryLater(Bucket bucket, long due) {
        if (due != Long.MAX_VALUE) {
            failed.merge(bucket, due, Math::min);
            scheduleRetry();
        }
    }

    private void scheduleRetry() {
        if (retry == null) {
            retry = new Retry(clock.millis());
        }
    }

    /**
     * Retries the failed messages if it is time. Until then they wait on their pages, so that memory and the limited
     * number of open buckets remain available. The pause begins when the others have caught up, or those would never have
     * their turn.
     *
     * @param nextDue the earliest time at which the next message of any bucket may be due
     */
    void retry(long nextDue) {
        if (retry == null) {
            return;
        }
        var isTime = System.nanoTime() - retry.atNanos >= 0;
        if (nextDue <= retry.failedAt || (isTime && isRetryInVain())) {
            retry = new Retry(retry.failedAt);
        } else if (isTime) {
            open.values().forEach(BucketWindow::retry);
            retryClosed();
        }
    }

    /** Reading the backlog of a full queue would delay the other queues. */
    private boolean isRetryInVain() {
        return !hasOtherFailure
                && !fullQueues.isEmpty()
                && fullQueues.stream()
                        .allMatch(ids -> ids.stream()
                                .flatMap(id -> destinations.find(id).stream())
                                .anyMatch(DelayDestinations.Destination::isFull));
    }

    private void retryClosed() {
        failed.forEach(index::recordRemaining);
        failed.clear();
        fullQueues.clear();
        hasOtherFailure = false;
        retry = null;
    }

    /**
     * Returns the earliest due time of the messages that were read but not delivered, or {@link Long#MAX_VALUE} if
     * there are none.
     */
    long firstDue() {
        return LongStream.concat(
                        open.values().stream().mapToLong(bucket -> Math.min(bucket.nextDue(), bucket.firstFailed())),
                        failed.values().stream().mapToLong(Long::longValue))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Continues reading for a limited time and closes the buckets that have nothing due soon. Each may use the memory
     * that the earlier ones do not need, but always enough to make progress. Returns whether there is more to read.
     */
    boolean read() {
        var more = false;
        var available = Math.max(0, memoryBytes - destinations.hidden().delayedBytes());
        for (var bucket : byNextDue()) {
            var now = clock.millis();
            bucket.read(now, Math.max(BUCKET_BYTES_MIN, available), System.nanoTime() + READ_NANOS);
            available -= bucket.bytesNeeded(now, available);
            if (bucket.isDone(now)) {
                close(bucket);
            } else {
                more |= bucket.isReading();
            }
        }
        return more;
    }

    /** The times are taken once, because producers change them. */
    private List<BucketWindow> byNextDue() {
        return open.values().stream()
                .map(bucket -> Map.entry(bucket.nextDue(), bucket))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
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
        var uncounted = open.values().stream()
                .filter(BucketWindow::isCounting)
                .map(BucketWindow::queue)
                .toList();
        var all = List.copyOf(open.keySet());
        close();
        retryClosed();
        all.forEach(bucket -> index.recordRemaining(bucket, 0));
        return uncounted;
    }

    private void close(BucketWindow bucket) {
        open.remove(bucket.queue().bucket());
        bucket.close();
        retryLater(bucket.queue().bucket(), bucket.firstFailed());
    }

    @Override
    public void close() {
        List.copyOf(open.values()).forEach(this::close);
    }
}
