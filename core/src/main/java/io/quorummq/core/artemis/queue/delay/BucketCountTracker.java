/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.delay.DelayIndex;
import io.quorummq.core.delay.TimingWheel.Bucket;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which delay buckets (internal queues of delayed messages) need their messages counted: all of them after a
 * start, and later those for which the in-memory index disagrees with Artemis' counter. Not thread-safe, except for {@link #areComplete}, {@link #wereComplete} and {@link #areFinal}.
 */
final class BucketCountTracker {
    private static final Logger LOG = LoggerFactory.getLogger(BucketCountTracker.class);

    private static final long PATROL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long HURRIED_PATROL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long HURRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final BucketRegistry buckets;
    private final DelayIndex index;
    private final Deque<BucketQueue> uncounted = new ArrayDeque<>();
    private final Set<Bucket> toCount = new HashSet<>();
    private final Map<Bucket, Long> doubtful = new HashMap<>();
    /** The buckets whose count may lack the messages of a transaction that the previous leader prepared. */
    private final Set<BucketQueue> unverified = ConcurrentHashMap.newKeySet();

    private BooleanSupplier arePrepared = () -> false;
    private long lastPatrol = System.nanoTime();
    private long hurriedUntil = System.nanoTime();
    private volatile boolean complete;
    private volatile boolean wasComplete;

    BucketCountTracker(BucketRegistry buckets, DelayIndex index) {
        this.buckets = buckets;
        this.index = index;
    }

    /**
     * Queues the buckets that a previous leader may have filled for counting.
     *
     * @param arePrepared whether transactions prepared under the previous leader are still open; there is no
     *     notification of the messages that they commit
     */
    void start(List<BucketQueue> filled, BooleanSupplier arePrepared) {
        this.arePrepared = arePrepared;
        checkOftenWhilePrepared(System.nanoTime());
        uncounted.addAll(filled);
        if (arePrepared.getAsBoolean()) {
            unverified.addAll(filled);
        }
    }

    private void checkOftenWhilePrepared(long now) {
        if (arePrepared.getAsBoolean()) {
            hurriedUntil = now + HURRY_NANOS;
        }
    }

    /** Returns whether all buckets have been counted. */
    boolean areComplete() {
        return complete;
    }

    /** Returns whether the counts are complete, and include the outcome of the previous leader's prepared transactions. */
    boolean areFinal() {
        return complete && unverified.isEmpty();
    }

    /** Returns whether the buckets of the previous leader have been counted, whatever is being recounted. */
    boolean wereComplete() {
        return wasComplete;
    }

    boolean isUncounted(Bucket bucket) {
        return uncounted.stream().anyMatch(queue -> queue.bucket().equals(bucket));
    }

    boolean isNextCoarse() {
        var next = uncounted.peek();
        return next != null && !next.bucket().isFine();
    }

    boolean hasUncounted() {
        return !uncounted.isEmpty();
    }

    /** Returns the next bucket to count, or empty if all have been counted. */
    Optional<BucketQueue> next() {
        var next = Optional.ofNullable(uncounted.poll());
        complete = next.isEmpty();
        if (complete) {
            wasComplete = true;
        }
        return next;
    }

    void recount(BucketQueue queue) {
        uncounted.add(queue);
        complete = false;
    }

    /** Schedules a recount of these buckets for when they are idle. */
    void recount(Collection<Bucket> inDoubt) {
        toCount.addAll(inDoubt);
    }

    /**
     * Compares the index with Artemis' counter for each idle bucket, and recounts the bucket if they differ. They
     * differ after the completion of a transaction that was prepared before this engine started.
     *
     * @param isBusy whether a bucket's messages are being moved
     */
    void verifyCounts(Predicate<Bucket> isBusy) {
        var now = System.nanoTime();
        if (!complete || now - lastPatrol < (now - hurriedUntil < 0 ? HURRIED_PATROL_NANOS : PATROL_NANOS)) {
            return;
        }
        lastPatrol = now;
        checkOftenWhilePrepared(now);
        unverified.retainAll(buckets.all());
        for (var queue : buckets.all()) {
            compare(queue, isBusy.test(queue.bucket()));
        }
    }

    private void compare(BucketQueue queue, boolean isBusy) {
        var bucket = queue.bucket();
        var isSettled = !arePrepared.getAsBoolean()
                && queue.getPagingStore().getCursorProvider().isRebuildDone();
        // Use the page counter, because Artemis reports no messages for a queue that was empty when it was loaded.
        var there = queue.getPageSubscription().getCounter().getValue();
        var isQuiet = !isBusy && !queue.getPageSubscription().isCounterPending();
        if (isQuiet && toCount.remove(bucket)) {
            recount(queue);
        } else if (!isQuiet || there == index.messages(bucket)) {
            doubtful.remove(bucket);
            if (isQuiet && isSettled) {
                unverified.remove(queue);
            }
        } else if (Long.valueOf(there).equals(doubtful.put(bucket, there))) {
            LOG.info(
                    "Recounting delay bucket {}: it holds {} messages, but the index has {} (the in-memory index of delayed messages)",
                    bucket.name(),
                    there,
                    index.messages(bucket));
            doubtful.put(bucket, -there);
            recount(queue);
        }
    }
}
