/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.delay.DelayIndex;
import io.quorummq.core.delay.TimingWheel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Holds the earliest delayed messages of one minute bucket (the internal queue for one minute of due times) in memory,
 * sorted by due time, up to a memory limit. The rest are read again after these have been moved, which is cheaper than
 * writing them to finer buckets. That reading ends at the last page with one of the next messages, so a bucket
 * whose messages were sent in order is read only twice. Not thread-safe.
 */
final class BucketWindow implements AutoCloseable {
    /** Messages due further ahead than this belong to a later rotation of the wheel. */
    private static final long WINDOW_MILLIS = 200_000;

    private final BucketQueue queue;
    private final DeliveryPlanner planner;
    private final DelayIndex index;
    private final Set<List<Long>> fullQueues;
    private final TreeSet<BucketEntry> messages = new TreeSet<>(BucketEntry.BY_TIME);
    /** The sorted messages and those already taken as due, by position. */
    private final Map<Long, BucketEntry> known = new HashMap<>();

    /** For each page, the first of the messages that were read and left there. */
    private final TreeMap<Long, DueOrder> left = new TreeMap<>();

    /** For each page, the first of the messages that wait there for a retry. */
    private final Map<Long, DueOrder> failed = new HashMap<>();

    /** The positions of the messages whose move has failed. */
    private final Set<Long> stuck = new HashSet<>();

    /** Reads each message once, including those that are added later. */
    private final BucketReader reader;

    private @Nullable BucketReader rereader;
    private long rereadPage;
    private @Nullable BucketCounter census;
    private long bytes;

    /** Messages from this place on are left on their pages. */
    private DueOrder until = DueOrder.END;

    /** The earliest place of a message that the current reading may still find, or the end if nothing is being read. */
    private DueOrder unread = DueOrder.END;

    private boolean isReading;

    /**
     * Opens the bucket for reading.
     *
     * @param census counts the messages as they are first read, or null if the bucket is already counted
     * @param fullQueues the destinations whose due messages wait for the next retry
     */
    BucketWindow(
            BucketQueue queue,
            DeliveryPlanner planner,
            DelayIndex index,
            @Nullable BucketCounter census,
            Set<List<Long>> fullQueues) {
        this.queue = queue;
        this.planner = planner;
        this.index = index;
        this.census = census;
        this.fullQueues = fullQueues;
        this.reader = new BucketReader(queue, planner);
        beginReading();
    }

    BucketQueue queue() {
        return queue;
    }

    /** Returns the memory that the bucket needs out of the given amount, which is all of it if its next messages did not fit. */
    long bytesNeeded(long now, long available) {
        return hasLeftAnyDueSoon(now) ? available : Math.min(bytes, available);
    }

    /** Returns whether there is more to read at once. */
    boolean isReading() {
        return isReading;
    }

    /** Returns the first message in memory. */
    Optional<BucketEntry> first() {
        return messages.isEmpty() ? Optional.empty() : Optional.of(messages.first());
    }

    /** Returns the place after which all messages must wait, because this bucket may have earlier ones that are not in memory. */
    DueOrder holdsBackAfter() {
        return until.min(unread).min(DueOrder.before(index.firstDue(queue.bucket())));
    }

    /** Returns the earliest time at which the next message may be due, apart from those that wait for a retry. */
    long nextDue() {
        return Math.min(holdsBackAfter().time(), first().map(BucketEntry::wake).orElse(Long.MAX_VALUE));
    }

    /** Continues reading within the given memory limit until approximately the deadline. */
    void read(long now, long bytesMax, long deadlineNanos) {
        trim(bytesMax);
        if (!isReading) {
            beginReading();
        }
        do {
            if (rereader == null) {
                readNew(now, bytesMax);
            } else {
                readAgain(rereader, now, bytesMax);
            }
        } while (isReading && System.nanoTime() < deadlineNanos);
    }

    private void beginReading() {
        isReading = true;
        unread = DueOrder.before(index.beginScan(queue.bucket()));
    }

    private void endReading() {
        isReading = false;
        unread = DueOrder.END;
    }

    private void readNew(long now, long bytesMax) {
        for (var waiting : reader.next()) {
            if (census != null) {
                census.count(waiting);
                if (waiting.wake() > 0) {
                    unread = unread.min(DueOrder.before(queue.bucket().spanStart(waiting.wake())));
                }
            }
            take(waiting, now, bytesMax);
        }
        if (!reader.isAtEnd()) {
            return;
        }
        census = null;
        if (hasLeftAnyDueSoon(now)
                && (bytes < bytesMax / 2
                        || messages.isEmpty()
                        || messages.first().order().isAfter(until))) {
            rereader = new BucketReader(queue, planner);
            rereadPage = -1;
            unread = until;
            until = DueOrder.END;
        } else {
            endReading();
        }
    }

    private void readAgain(BucketReader again, long now, long bytesMax) {
        for (var waiting : again.next()) {
            if (waiting.page() > rereadPage) {
                if (left.tailMap(rereadPage, false).values().stream().noneMatch(until::isAfter)) {
                    endRereading(again);
                    return;
                }
                left.subMap(rereadPage, false, waiting.page(), true).clear();
                rereadPage = waiting.page();
            }
            take(waiting, now, bytesMax);
        }
        if (again.isAtEnd()) {
            left.tailMap(rereadPage, false).clear();
            endRereading(again);
        }
    }

    private void endRereading(BucketReader again) {
        again.close();
        rereader = null;
        endReading();
    }

    private boolean hasLeftAnyDueSoon(long now) {
        return until.min(rereader == null ? DueOrder.END : unread).time() - TimingWheel.READ_AHEAD.toMillis() <= now;
    }

    private void take(BucketEntry waiting, long now, long bytesMax) {
        if (known.containsKey(waiting.position()) || stuck.contains(waiting.position())) {
            return;
        }
        if (waiting.wake() <= now && fullQueues.contains(waiting.ticket().queues())) {
            failed.merge(waiting.page(), waiting.order(), DueOrder::min);
        } else if (waiting.order().isAfter(until) || waiting.wake() > now + windowMillis()) {
            leave(waiting.page(), waiting.order());
        } else {
            messages.add(waiting);
            known.put(waiting.position(), waiting);
            bytes += waiting.bytes();
            trim(bytesMax);
        }
    }

    /** Leaves the last messages on their pages, but keeps the memory full, so that nothing is read again in vain. */
    private void trim(long bytesMax) {
        while (!messages.isEmpty() && bytes - messages.last().bytes() >= bytesMax) {
            var last = messages.removeLast();
            forget(last);
            leave(last.page(), last.order());
        }
    }

    private void leave(long page, DueOrder place) {
        left.merge(page, place, DueOrder::min);
        until = until.min(place);
    }

    /**
     * Returns how far ahead messages are kept in memory. A bucket that is only being counted is not held open for
     * messages that are due in minutes, because other buckets need counting too.
     */
    private long windowMillis() {
        return census == null ? WINDOW_MILLIS : 2 * TimingWheel.READ_AHEAD.toMillis();
    }

    /** Removes and returns the first message. The caller must then call {@link #markMoved} or {@link #markFailed}. */
    BucketEntry takeFirst() {
        return messages.removeFirst();
    }

    /** Records that the message has left this bucket. */
    void markMoved(BucketEntry waiting) {
        markAcknowledged(waiting);
        forget(waiting);
    }

    private void markAcknowledged(BucketEntry waiting) {
        reader.markAcknowledged(waiting.position());
        if (rereader != null) {
            rereader.markAcknowledged(waiting.position());
        }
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
        failed.merge(waiting.page(), waiting.order(), DueOrder::min);
    }

    /** Returns the earliest due time of the messages that wait for a retry, or {@link Long#MAX_VALUE}. */
    long firstFailed() {
        return failed.values().stream().mapToLong(DueOrder::time).min().orElse(Long.MAX_VALUE);
    }

    /** Makes the messages that could not be moved eligible to be read and tried again. */
    void retry() {
        failed.forEach(this::leave);
        failed.clear();
        stuck.clear();
    }

    /**
     * Drops the message, if present, because other work is handling it. It is looked up by position, because its due
     * time may have changed.
     */
    void withdraw(BucketEntry waiting) {
        markAcknowledged(waiting);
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
        return !isReading && known.isEmpty() && !hasLeftAnyDueSoon(now);
    }

    @Override
    public void close() {
        reader.close();
        if (rereader != null) {
            rereader.close();
        }
        index.recordRemaining(queue.bucket(), nextDue());
    }
}
