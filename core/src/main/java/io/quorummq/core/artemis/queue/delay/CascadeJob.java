/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.delay.DelayIndex;
import io.quorummq.core.delay.TimingWheel.Bucket;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Moves delayed messages from a coarse bucket (an hour or a day of due times) to fine buckets (one minute each) before
 * they are due. It works page by page, so that the pages can be deleted one at a time. Messages that are already due,
 * because no broker was running to move them, go directly to their queues.
 */
final class CascadeJob implements DelayJob {
    private static final int BATCH_MESSAGES = 256;
    private static final long BATCH_BYTES = 2 << 20;

    private final BucketQueue queue;
    private final DelayIndex index;
    private final DelayedMessageMover mover;
    private final InstantSource clock;
    private final long lateBytesMax;
    private final BucketReader reader;
    private final @Nullable BucketCounter census;
    private final List<BucketEntry> batch = new ArrayList<>();
    private final List<BucketEntry> late = new ArrayList<>();
    private long batchBytes;
    private long lateBytes;
    private boolean delivers = true;
    private long firstLate = Long.MAX_VALUE;
    private long left = Long.MAX_VALUE;
    private long stuck = Long.MAX_VALUE;

    CascadeJob(
            BucketQueue queue,
            DeliveryPlanner planner,
            DelayIndex index,
            DelayedMessageMover mover,
            InstantSource clock,
            long lateBytesMax,
            @Nullable BucketCounter census) {
        this.queue = queue;
        this.index = index;
        this.mover = mover;
        this.clock = clock;
        this.lateBytesMax = lateBytesMax;
        this.census = census;
        this.reader = new BucketReader(queue, planner);
        if (census == null) {
            index.beginScan(queue.bucket());
        }
    }

    /** Makes overdue messages join those that the previous leader has already moved to finer buckets. */
    CascadeJob withoutDeliveries() {
        delivers = false;
        return this;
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
                moveLate();
                return true;
            }
        } while (System.nanoTime() < deadlineNanos);
        moveBatch();
        return false;
    }

    /** Drops the given messages. Overdue messages are held across many steps so that they can be sorted. */
    @Override
    public void withdraw(Collection<BucketEntry> messages) {
        var positions = messages.stream()
                .filter(waiting -> waiting.bucket().bucket().equals(bucket()))
                .map(BucketEntry::position)
                .collect(Collectors.toSet());
        positions.forEach(reader::markAcknowledged);
        if (late.removeIf(waiting -> positions.contains(waiting.position()))) {
            lateBytes = late.stream().mapToLong(BucketEntry::bytes).sum();
        }
    }

    /** Returns the earliest due time of the messages that could not be moved. */
    OptionalLong firstStuck() {
        return stuck == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(stuck);
    }

    /** Returns the time from which other messages must wait for the overdue ones of the previous leader. */
    long holdsBackFrom() {
        return isCounting() ? firstLate : Long.MAX_VALUE;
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
        var now = clock.millis();
        if (delivers && waiting.wake() <= now) {
            late.add(waiting);
            if (waiting.wake() > 0) {
                firstLate = Math.min(firstLate, waiting.wake());
            }
            lateBytes += waiting.bytes();
            if (lateBytes > lateBytesMax) {
                moveLate();
            }
        } else if (bucket().covers(waiting.wake()) && bucket().visitAt(waiting.wake()) > now) {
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
        move(batch);
        batch.clear();
        batchBytes = 0;
    }

    private void moveLate() {
        late.sort(BucketEntry.BY_TIME);
        for (var from = 0; from < late.size(); from += BATCH_MESSAGES) {
            move(late.subList(from, Math.min(late.size(), from + BATCH_MESSAGES)));
        }
        late.clear();
        lateBytes = 0;
    }

    private void move(List<BucketEntry> messages) {
        if (!messages.isEmpty()) {
            for (var failed : mover.move(List.copyOf(messages), delivers)) {
                stuck = Math.min(stuck, failed.wake());
            }
        }
    }

    @Override
    public void close() {
        reader.close();
        index.recordRemaining(queue.bucket(), left);
    }
}
