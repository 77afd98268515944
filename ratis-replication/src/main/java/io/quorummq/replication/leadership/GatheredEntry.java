/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import io.quorummq.replication.store.EntryBuilder;
import io.quorummq.replication.store.FileOperation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Operations that travel together: filled under the writer's lock, finished by the submitting thread after that. */
final class GatheredEntry {
    private static final int BYTES_FIRST = 4 * 1024;

    private final EntryBuilder builder;
    private final int emptyBytes;
    private final List<LogCallback> callbacks = new ArrayList<>();
    private final long begunNanos;
    private int awaited;
    private long sequence;
    private long submittedNanos;
    private long submittedRunningNanos;
    private boolean done;

    /** @param expectedBytes what it is likely to hold */
    GatheredEntry(int expectedBytes, long nowNanos) {
        begunNanos = nowNanos;
        builder = new EntryBuilder(expectedBytes + BYTES_FIRST);
        emptyBytes = builder.size();
    }

    void add(FileOperation operation, LogCallback callback) {
        operation.encodeTo(builder);
        add(callback);
    }

    /** Hears of this entry as its operations do, after them. */
    void add(LogCallback callback) {
        callbacks.add(callback);
        awaited += callback.isAwaited() ? 1 : 0;
    }

    /** How many wait for it. */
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

    /** Without what an entry has before its first operation. */
    int operationBytes() {
        return builder.size() - emptyBytes;
    }

    /**
     * It goes out now.
     *
     * @param runningNanos now, by the time in which this process ran
     */
    void submitted(long inSequence, long nowNanos, long runningNanos) {
        sequence = inSequence;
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

    /** It is committed, be it before those in front of it. */
    void returned() {
        done = true;
    }

    boolean isDone() {
        return done;
    }

    /** In an array that wastes little: Ratis keeps it in its cache for a while. */
    ByteBuffer finish(long term, long clockMillis) {
        var entry = builder.finish(term, sequence, clockMillis);
        var length = entry.remaining();
        return entry.capacity() - length > length / 4
                ? ByteBuffer.allocate(length).put(entry).flip()
                : entry;
    }
}
