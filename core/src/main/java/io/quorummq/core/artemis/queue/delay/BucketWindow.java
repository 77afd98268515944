/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.delay.DelayIndex;
import io.quorummq.core.delay.TimingWheel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Holds the earliest delayed messages of one minute bucket (the internal queue for one minute of due times) in memory,
 * sorted by due time, up to a memory limit. The rest are read after these have been moved, because rereading the bucket
 * is cheaper than writing its messages to finer buckets. Not thread-safe.
 */
final class BucketWindow implements AutoCloseable {
    /** Messages due further ahead than this belong to a later rotation of the wheel. */
    private static final long WINDOW_MILLIS = 200_000;

    private final BucketQueue queue;
    private final DeliveryPlanner planner;
    private final DelayIndex index;
    private final TreeSet<BucketEntry> messages = new TreeSet<>(BucketEntry.BY_TIME);
    /** The sorted messages and those already taken as due, by position. */
    private final Map<Long, BucketEntry> known = new HashMap<>();

    /**
     * The positions of the messages that could not be moved. They are left on their pages to free memory for others.
     */
    private final Set<Long> stuck = new HashSet<>();

    private long firstStuck = Long.MAX_VALUE;
    private @Nullable BucketCounter census;
    private BucketReader reader;
    private long bytes;
    /** Messages due at or after this time were left on their pages. */
    private long until = Long.MAX_VALUE;

    private boolean atEnd;
    private boolean wasRead;

    /** The time before which messages move although this bucket is still being read, because they fill the memory. */
    private long fullUntil;

    /** The earliest due time that was read, apart from messages that no queue needs. */
    private long earliest = Long.MAX_VALUE;

    /**
     * Opens the bucket for reading.
     *
     * @param census counts the messages as they are first read, or null if the bucket is already counted
     */
    BucketWindow(BucketQueue queue, DeliveryPlanner planner, DelayIndex index, @Nullable BucketCounter census) {
        this.queue = queue;
        this.planner = planner;
        this.index = index;
        this.census = census;
        this.reader = new BucketReader(queue, planner);
        if (census == null) {
            index.beginScan(queue.bucket());
        }
    }

    BucketQueue queue() {
        return queue;
    }

    /** Returns the memory used by the messages. */
    long bytes() {
        return bytes;
    }

    /** Returns whether there is currently nothing more to read. */
    boolean isAtEnd() {
        return atEnd;
    }

    /** Returns the due time of the first message in memory. */
    OptionalLong firstDue() {
        return messages.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(messages.first().wake());
    }

    /** Continues reading within the given memory limit until approximately the deadline. */
    void read(long now, long bytesMax, long deadlineNanos) {
        if (atEnd && isToBeReadAgain(now, bytesMax)) {
            readAgain();
        }
        do {
            if (bytes >= bytesMax && !messages.isEmpty() && messages.last().wake() <= now) {
                fullUntil = Math.max(fullUntil, messages.last().wake() + 1);
                return; // More messages are due than fit in memory, so those already read must be moved first.
            }
            for (var waiting : reader.next()) {
                take(waiting, now, bytesMax);
            }
            atEnd = reader.isAtEnd();
        } while (!atEnd && System.nanoTime() < deadlineNanos);
        if (atEnd) {
            census = null;
            wasRead = true;
        }
    }

    private boolean isToBeReadAgain(long now, long bytesMax) {
        return until - TimingWheel.READ_AHEAD.toMillis() <= now && bytes < bytesMax / 2;
    }

    private void readAgain() {
        reader.close();
        reader = new BucketReader(queue, planner);
        until = Long.MAX_VALUE;
        atEnd = false;
    }

    private void take(BucketEntry waiting, long now, long bytesMax) {
        if (census != null) {
            census.count(waiting);
        }
        if (known.containsKey(waiting.position()) || stuck.contains(waiting.position())) {
            return;
        }
        if (waiting.wake() >= until || waiting.wake() > now + windowMillis()) {
            until = Math.min(until, waiting.wake());
            return;
        }
        if (waiting.wake() > 0) {
            earliest = Math.min(earliest, waiting.wake());
        }
        messages.add(waiting);
        known.put(waiting.position(), waiting);
        bytes += waiting.bytes();
        while (bytes > bytesMax && messages.size() > 1 && messages.last().wake() > now) {
            var last = messages.last();
            messages.remove(last);
            forget(last);
            until = Math.min(until, last.wake());
        }
    }

    /**
     * Returns how far ahead messages are kept in memory. A bucket that is only being counted is not held open for
     * messages that are due in minutes, because other buckets need counting too.
     */
    private long windowMillis() {
        return census == null ? WINDOW_MILLIS : 2 * TimingWheel.READ_AHEAD.toMillis();
    }

    BucketEntry first() {
        return messages.first();
    }

    /** Removes and returns the first message. The caller must then call {@link #markMoved} or {@link #markFailed}. */
    BucketEntry takeFirst() {
        return messages.removeFirst();
    }

    /**
     * Returns the time from which messages must wait, because this bucket has not been read once and may hold earlier ones. If its due messages fill the
     * memory, they go first as they are.
     */
    long holdsBackFrom() {
        return wasRead || earliest == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : Math.max(queue.bucket().spanStart(earliest), fullUntil);
    }

    /** Records that the message has left this bucket. */
    void markMoved(BucketEntry waiting) {
        reader.markAcknowledged(waiting.position());
        forget(waiting);
    }

    private void forget(BucketEntry waiting) {
        var here = known.remove(waiting.position());
        if (here != null) {
            bytes -= here.bytes();
        }
    }

    /** Records that the message could not be moved. It is skipped until {@link #retry} is called. */
    void markFailed(BucketEntry waiting) {
        forget(waiting);
        stuck.add(waiting.position());
        firstStuck = Math.min(firstStuck, waiting.wake());
    }

    /** Makes the messages that could not be moved eligible to be read and tried again. */
    void retry() {
        until = Math.min(until, firstStuck);
        stuck.clear();
        firstStuck = Long.MAX_VALUE;
    }

    /**
     * Drops the message, if present, because other work is handling it. It is looked up by position, because its due
     * time may have changed.
     */
    void withdraw(BucketEntry waiting) {
        reader.markAcknowledged(waiting.position());
        var here = known.get(waiting.position());
        if (here != null && messages.remove(here)) {
            forget(here);
        }
    }

    /** Returns whether the bucket is still being counted. */
    boolean isCounting() {
        return census != null;
    }

    /** Returns whether the bucket has no messages that are due soon. */
    boolean isDone(long now) {
        return atEnd && known.isEmpty() && until - TimingWheel.READ_AHEAD.toMillis() > now;
    }

    @Override
    public void close() {
        reader.close();
        index.recordRemaining(queue.bucket(), until);
        messages.stream().findFirst().ifPresent(first -> index.recordRemaining(queue.bucket(), first.wake()));
    }
}
