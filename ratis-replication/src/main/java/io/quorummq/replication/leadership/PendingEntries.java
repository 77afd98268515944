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
 * What is not committed yet, in order: entries in flight, and behind them those that still gather operations. Says when the next one
 * may go out. To be used under the writer's lock.
 */
final class PendingEntries {
    /** More than any operation needs besides the bytes it writes. */
    private static final int OPERATION_BYTES_ROOM = 1024;

    private static final int GATHERING_SENDERS_MIN = 4;
    private static final int GATHERING_ROUND_TRIPS_MAX = 3;
    private static final long GATHERING_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long UNAWAITED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LOOK_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final WritingLimits limits;
    private final LongSupplier nanoTicker;
    private final ArrayDeque<GatheredEntry> waiting = new ArrayDeque<>();
    private final ArrayDeque<GatheredEntry> inFlight = new ArrayDeque<>();
    private long waitingBytes;
    private long lastSequence;
    private int lastEntryBytes;
    /** While nothing is in flight the next entry waits for so many awaited operations, until then. */
    private int gathering;

    private long gatheringUntilNanos;
    private long lookedAt;
    private long stoodStillNanos;

    PendingEntries(WritingLimits limits, LongSupplier nanoTicker) {
        this.limits = limits;
        this.nanoTicker = nanoTicker;
        lookedAt = nanoTicker.getAsLong();
    }

    /** Accepted but not in flight. */
    long waitingBytes() {
        return waitingBytes;
    }

    /** @param bytes what the operation writes */
    void add(FileOperation operation, int bytes, LogCallback callback) {
        var entry = waiting.peekLast();
        if (entry == null || entry.bytes() + bytes + OPERATION_BYTES_ROOM > limits.entryBytesFull()) {
            entry = new GatheredEntry(Math.max(bytes, lastEntryBytes), nanoTicker.getAsLong());
            waiting.addLast(entry);
        }
        var before = entry.bytes();
        entry.add(operation, callback);
        waitingBytes += entry.bytes() - before;
    }

    /** The entry whose commit implies that of all others; null when nothing is pending. */
    @Nullable
    GatheredEntry last() {
        return waiting.isEmpty() ? inFlight.peekLast() : waiting.peekLast();
    }

    boolean mayGoOut() {
        var next = waiting.peekFirst();
        if (next == null || inFlight.size() >= limits.entriesInFlightMax()) {
            return false;
        }
        return waiting.size() > 1
                || next.bytes() + OPERATION_BYTES_ROOM >= limits.entryBytesFull()
                || (inFlight.isEmpty() && gatheringNanosLeft() <= 0);
    }

    /** Whether an entry that may not go out yet will do so without another operation or answer, when it has gathered long enough. */
    boolean isOnlyGathering() {
        return !waiting.isEmpty() && inFlight.isEmpty();
    }

    long gatheringNanosLeft() {
        var awaited = waiting.getFirst().awaited();
        return awaited >= Math.max(1, gathering) ? 0 : gatheringUntilNanos() - nanoTicker.getAsLong();
    }

    /** When the next entry goes out if nothing more comes. */
    long gatheringUntilNanos() {
        var next = waiting.getFirst();
        return next.awaited() == 0 ? next.begunNanos() + UNAWAITED_NANOS_MAX : gatheringUntilNanos;
    }

    /** The next entry, in flight from now on. */
    GatheredEntry takeFirst() {
        var entry = waiting.removeFirst();
        gathering = 0;
        lastEntryBytes = Math.min(entry.bytes(), limits.entryBytesFull());
        waitingBytes -= entry.operationBytes();
        var now = nanoTicker.getAsLong();
        entry.submitted(++lastSequence, now, now - stoodStillNanos);
        inFlight.addLast(entry);
        return entry;
    }

    /** An entry is committed; answers those that count as such now, since none before them is missing. */
    List<GatheredEntry> returned(GatheredEntry entry) {
        entry.returned();
        var committed = new ArrayList<GatheredEntry>();
        while (!inFlight.isEmpty() && inFlight.getFirst().isDone()) {
            committed.add(inFlight.removeFirst());
        }
        if (inFlight.isEmpty()) {
            gatherAfter(entry);
        }
        return committed;
    }

    /**
     * Senders that were just answered soon send again. Without a wait for them they fall into two groups that take turns, and each waits
     * for the other's entry as well as its own. A few senders are not held up.
     */
    private void gatherAfter(GatheredEntry returned) {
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
     * The oldest entry in flight, if it has had no answer for too long. To be called several times a second; when that did not happen this
     * process stood still, and so did the answer.
     */
    @Nullable
    GatheredEntry overdue() {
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

    /** All of them, in order; none is pending any more. */
    List<GatheredEntry> dropAll() {
        var dropped = new ArrayList<>(inFlight);
        dropped.addAll(waiting);
        inFlight.clear();
        waiting.clear();
        waitingBytes = 0;
        return dropped;
    }
}
