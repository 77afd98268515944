/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import io.quorummq.replication.store.FileOperation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The ordered queue of uncommitted entries: first those in flight, then those that are still collecting operations. It
 * decides when the next entry may be submitted. All access must be under the log writer's lock.
 */
final class PendingEntries {
    /** An upper bound on the size of an operation, excluding the data that it writes. */
    private static final int OPERATION_BYTES_ROOM = 1024;

    private static final int GATHERING_SENDERS_MIN = 4;
    private static final int GATHERING_ROUND_TRIPS_MAX = 3;
    private static final long GATHERING_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long UNAWAITED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LOOK_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final LogWriterLimits limits;
    private final LongSupplier nanoTicker;
    private final ArrayDeque<PendingEntry> waiting = new ArrayDeque<>();
    private final ArrayDeque<PendingEntry> inFlight = new ArrayDeque<>();
    private long waitingBytes;
    private long lastSequence;
    private int lastEntryBytes;
    /**
     * While nothing is in flight, the next entry waits for this many awaited operations, but no longer than the
     * deadline in the next field.
     */
    private int gathering;

    private long gatheringUntilNanos;
    private long lookedAt;
    private long stoodStillNanos;

    PendingEntries(LogWriterLimits limits, LongSupplier nanoTicker) {
        this.limits = limits;
        this.nanoTicker = nanoTicker;
        lookedAt = nanoTicker.getAsLong();
    }

    /** Returns the number of bytes that were accepted but are not in flight. */
    long waitingBytes() {
        return waitingBytes;
    }

    /**
     * Adds an operation to the last waiting entry, or to a new one if it does not fit.
     *
     * @param bytes the number of bytes that the operation writes
     * @return the sequence number of the entry
     */
    long add(FileOperation operation, int bytes, LogCallback callback) {
        var entry = waiting.peekLast();
        if (entry == null || entry.bytes() + bytes + OPERATION_BYTES_ROOM > limits.entryBytesFull()) {
            entry = new PendingEntry(++lastSequence, Math.max(bytes, lastEntryBytes), nanoTicker.getAsLong());
            waiting.addLast(entry);
        }
        var before = entry.bytes();
        entry.add(operation, callback);
        waitingBytes += entry.bytes() - before;
        return entry.sequence();
    }

    /** Returns the last entry, whose commit implies the commit of all others, or null if nothing is pending. */
    @Nullable
    PendingEntry last() {
        return waiting.isEmpty() ? inFlight.peekLast() : waiting.peekLast();
    }

    boolean isReadyToSubmit() {
        var next = waiting.peekFirst();
        if (next == null || inFlight.size() >= limits.entriesInFlightMax()) {
            return false;
        }
        return waiting.size() > 1
                || next.bytes() + OPERATION_BYTES_ROOM >= limits.entryBytesFull()
                || (inFlight.isEmpty() && gatheringNanosLeft() <= 0);
    }

    /**
     * Returns whether the next entry is waiting only for its batching delay to expire, and not for another operation or
     * a response.
     */
    boolean isOnlyGathering() {
        return !waiting.isEmpty() && inFlight.isEmpty();
    }

    long gatheringNanosLeft() {
        var awaited = waiting.getFirst().awaited();
        return awaited >= Math.max(1, gathering) ? 0 : gatheringUntilNanos() - nanoTicker.getAsLong();
    }

    /** Returns the time at which the next entry is submitted if no further operations arrive. */
    long gatheringUntilNanos() {
        var next = waiting.getFirst();
        return next.awaited() == 0 ? next.begunNanos() + UNAWAITED_NANOS_MAX : gatheringUntilNanos;
    }

    /** Removes the next entry and marks it as in flight. */
    PendingEntry takeFirst() {
        var entry = waiting.removeFirst();
        gathering = 0;
        lastEntryBytes = Math.min(entry.bytes(), limits.entryBytesFull());
        waitingBytes -= entry.operationBytes();
        var now = nanoTicker.getAsLong();
        entry.submitted(now, now - stoodStillNanos);
        inFlight.addLast(entry);
        return entry;
    }

    /**
     * Marks an entry as committed. Returns the entries that can now be reported as committed because all earlier ones
     * are.
     */
    List<PendingEntry> onCommitted(PendingEntry entry) {
        entry.markCommitted();
        var committed = new ArrayList<PendingEntry>();
        while (!inFlight.isEmpty() && inFlight.getFirst().isDone()) {
            committed.add(inFlight.removeFirst());
        }
        if (inFlight.isEmpty()) {
            gatherAfter(entry);
        }
        return committed;
    }

    /**
     * Delays the next entry so that the senders that were just acknowledged, which will soon send again, can join it.
     * Without the delay, the senders split into two alternating groups, and each group waits for the other's entry as
     * well as its own. There is no delay if there are only a few senders.
     */
    private void gatherAfter(PendingEntry returned) {
        var senders =
                returned.awaited() + (waiting.isEmpty() ? 0 : waiting.getFirst().awaited());
        if (senders >= GATHERING_SENDERS_MIN) {
            var now = nanoTicker.getAsLong();
            gathering = senders;
            gatheringUntilNanos =
                    now + Math.min(GATHERING_ROUND_TRIPS_MAX * (now - returned.submittedNanos()), GATHERING_NANOS_MAX);
        }
    }

    /**
     * Returns the oldest in-flight entry if it has had no response for too long, or null. Must be called several times
     * a second. A long gap between calls means that this process was paused, and does not count toward the timeout.
     */
    @Nullable
    PendingEntry overdue() {
        var now = nanoTicker.getAsLong();
        if (now - lookedAt > LOOK_NANOS_MAX) {
            stoodStillNanos += now - lookedAt;
        }
        lookedAt = now;
        var oldest = inFlight.peekFirst();
        return oldest != null && now - stoodStillNanos - oldest.submittedRunningNanos() > limits.replyWaitNanosMax()
                ? oldest
                : null;
    }

    /** Removes all entries and returns them in order. */
    List<PendingEntry> dropAll() {
        var dropped = new ArrayList<>(inFlight);
        dropped.addAll(waiting);
        inFlight.clear();
        waiting.clear();
        waitingBytes = 0;
        return dropped;
    }
}
