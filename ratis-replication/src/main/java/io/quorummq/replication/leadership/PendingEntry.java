/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import io.quorummq.replication.store.EntryBuilder;
import io.quorummq.replication.store.FileOperation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A batch of file operations that becomes one Raft log entry. It is filled under the writer's lock and then finished by
 * the submitting thread.
 */
final class PendingEntry {
    private static final int BYTES_FIRST = 4 * 1024;

    private final EntryBuilder builder;
    private final int emptyBytes;
    private final List<LogCallback> callbacks = new ArrayList<>();
    private final long begunNanos;
    private final long sequence;
    private int awaited;
    private long submittedNanos;
    private long submittedRunningNanos;
    private boolean done;

    /**
     * Creates an empty batch.
     *
     * @param expectedBytes the expected size of its operations
     */
    PendingEntry(long sequence, int expectedBytes, long nowNanos) {
        this.sequence = sequence;
        begunNanos = nowNanos;
        builder = new EntryBuilder(expectedBytes + BYTES_FIRST);
        emptyBytes = builder.size();
    }

    void add(FileOperation operation, LogCallback callback) {
        operation.encodeTo(builder);
        add(callback);
    }

    /** Adds a callback that is notified of this entry's outcome, after the callbacks of the operations added so far. */
    void add(LogCallback callback) {
        callbacks.add(callback);
        awaited += callback.isAwaited() ? 1 : 0;
    }

    /** Returns the number of callbacks that a caller is waiting for. */
    int awaited() {
        return awaited;
    }

    long begunNanos() {
        return begunNanos;
    }

    List<LogCallback> callbacks() {
        return callbacks;
    }

    int bytes() {
        return builder.size();
    }

    /** Returns the size of the operations, excluding the entry header. */
    int operationBytes() {
        return builder.size() - emptyBytes;
    }

    /**
     * Records that the entry is being submitted.
     *
     * @param runningNanos the current time on a clock that advances only while this process is running
     */
    void submitted(long nowNanos, long runningNanos) {
        submittedNanos = nowNanos;
        submittedRunningNanos = runningNanos;
    }

    long sequence() {
        return sequence;
    }

    long submittedNanos() {
        return submittedNanos;
    }

    long submittedRunningNanos() {
        return submittedRunningNanos;
    }

    /** Marks the entry as committed, which may be reported before earlier entries are. */
    void markCommitted() {
        done = true;
    }

    boolean isDone() {
        return done;
    }

    /**
     * Returns the encoded entry in an array with little unused space, because Ratis keeps the array in its cache for a
     * while.
     */
    ByteBuffer finish(long term, long clockMillis) {
        var entry = builder.finish(term, sequence, clockMillis);
        var length = entry.remaining();
        return entry.capacity() - length > length / 4
                ? ByteBuffer.allocate(length).put(entry).flip()
                : entry;
    }
}
