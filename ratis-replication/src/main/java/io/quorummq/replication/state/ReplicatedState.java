/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.state;

import io.quorummq.replication.store.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The state to which the entries of the Raft log are applied. It is identical on every replica at the same index.
 *
 * <p>{@link #recover} must be called first, and may be called again after {@link #close}. {@link #apply} and
 * {@link #checkpoint} are called by a single thread; the other methods may be called from any thread.
 */
public interface ReplicatedState {
    /**
     * Whether an entry was applied or dropped. This is a pure function of the entries before it, so every replica gets
     * the same outcome.
     */
    enum Outcome {
        APPLIED,
        DROPPED
    }

    /**
     * Restores the state to its newest durable checkpoint and returns its position, or {@link LogPosition#START} if
     * there is none. The files may already contain the effects of entries up to {@code lastLogIndex}, which will be
     * applied again.
     */
    LogPosition recover(long lastLogIndex) throws IOException;

    /** Reports that the local log was truncated to this index after recovery. No later entry was ever applied. */
    void logTruncatedAfter(long index);

    /**
     * Applies one committed entry. An entry takes effect only if it carries the term {@code term} and its sequence
     * number follows the last one that took effect in that term; all other entries are dropped. Entries at or below the
     * last checkpoint are never passed in, but after a crash, entries whose effects are already in the files are.
     *
     * @param entry read-only, and valid only during the call
     * @throws IOException if the disk failed; the caller halts the process
     */
    Outcome apply(long index, long term, ByteBuffer entry) throws IOException;

    /** Advances past a log entry that does not change this state. */
    void skip(LogPosition position) throws IOException;

    /**
     * Applies a verification entry, at which every replica hashes its current state. The slow part of the work
     * continues in the background.
     */
    default void verify(LogPosition position) throws IOException {
        skip(position);
    }

    /** Returns the cluster time of the last applied entry in milliseconds, or 0 before the first one. */
    long clockMillis();

    /**
     * Captures the current state and makes it durable in the background, without blocking {@link #apply}. The future
     * completes with the position of the last applied entry once the checkpoint would survive a crash; the log up to
     * that position may then be purged. While the log is still being replayed, it completes immediately with the last
     * checkpoint.
     */
    CompletableFuture<LogPosition> checkpoint() throws IOException;

    /** Returns whether any part of the state is known to be damaged, in which case this node does not act as leader. */
    default boolean damaged() {
        return false;
    }

    /** Returns the files if the state is stored in files, which makes snapshot transfers possible. */
    default Optional<Replica> replica() {
        return Optional.empty();
    }

    /**
     * Stops background work and releases the files, without making anything durable that was not durable before. This
     * method is idempotent.
     */
    void close() throws IOException;
}
