/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.delay.DelayIndex;
import io.quorummq.core.delay.TimingWheel.Bucket;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Moves delayed messages from a coarse bucket (an hour or a day of due times) to the next finer ring before
 * they are due. It works page by page, so that the pages can be deleted one at a time. Messages that are already due,
 * because no broker was running to move them, take the same way, which sorts them.
 */
final class CascadeJob implements DelayJob {
    private static final int BATCH_MESSAGES = 256;
    private static final long BATCH_BYTES = 2 << 20;

    private final BucketQueue queue;
    private final DelayIndex index;
    private final DelayedMessageMover mover;
    private final InstantSource clock;

    private final BucketReader reader;
    private final @Nullable BucketCounter census;
    private final List<BucketEntry> batch = new ArrayList<>();
    private long batchBytes;
    private long holdsBackFrom = Long.MAX_VALUE;
    private long left = Long.MAX_VALUE;
    private long stuck = Long.MAX_VALUE;

    CascadeJob(
            BucketQueue queue,
            DeliveryPlanner planner,
            DelayIndex index,
            DelayedMessageMover mover,
            InstantSource clock,
            @Nullable BucketCounter census) {
        this.queue = queue;
        this.index = index;
        this.mover = mover;
        this.clock = clock;

        this.census = census;
        this.reader = new BucketReader(queue, planner);
        if (census == null) {
            holdBackFor(index.beginScan(queue.bucket()));
        }
    }

    Bucket bucket() {
        return queue.bucket();
    }

    @Override
    public boolean step(long deadlineNanos) {
        do {
            reader.next().forEach(this::sort);
            if (reader.isAtEnd()) {
                moveBatch();
                return true;
            }
        } while (System.nanoTime() < deadlineNanos);
        moveBatch();
        return false;
    }

    @Override
    public void withdraw(Collection<BucketEntry> messages) {
        messages.stream()
                .filter(waiting -> waiting.bucket().bucket().equals(bucket()))
                .forEach(waiting -> reader.markAcknowledged(waiting.position()));
    }

    /** Returns the earliest due time of the messages that could not be moved, or {@link Long#MAX_VALUE}. */
    long firstStuck() {
        return stuck;
    }

    /** Returns the time from which messages must wait, because this job may still find earlier ones. */
    long holdsBackFrom() {
        return holdsBackFrom;
    }

    private void holdBackFor(long due) {
        if (due > 0 && due != Long.MAX_VALUE && bucket().covers(due)) {
            holdsBackFrom = Math.min(holdsBackFrom, bucket().spanStart(due));
        }
    }

    /** Returns whether this job also counts the messages that it reads. */
    boolean isCounting() {
        return census != null;
    }

    BucketQueue queue() {
        return queue;
    }

    private void sort(BucketEntry waiting) {
        if (census != null) {
            census.count(waiting);
        }
        holdBackFor(waiting.wake());
        if (bucket().covers(waiting.wake()) && bucket().visitAt(waiting.wake()) > clock.millis()) {
            left = Math.min(left, waiting.wake());
        } else {
            batch.add(waiting);
            batchBytes += waiting.bytes();
            if (batch.size() == BATCH_MESSAGES || batchBytes > BATCH_BYTES) {
                moveBatch();
            }
        }
    }

    private void moveBatch() {
        for (var failed : mover.move(batch, false, new HashSet<>())) {
            stuck = Math.min(stuck, failed.wake());
        }
        batch.clear();
        batchBytes = 0;
    }

    @Override
    public void close() {
        reader.close();
        index.recordRemaining(queue.bucket(), left);
    }
}
