/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import io.quorummq.replication.store.FileOperation;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;

/** The Raft log as its leader writes it during one term. Implementations are thread-safe. */
public interface LeaderLog {
    /**
     * Appends an operation. Its bytes are copied before this method returns, and the callback is invoked later, in
     * order, on another thread. The operations of one thread keep their order. This method blocks while too many bytes
     * are waiting, and is woken by fencing.
     *
     * @return the sequence number of the entry that contains the operation
     * @throws FencedException if this writer is fenced; the operation is not in the log and the callback will not
     *     be invoked
     * @throws BacklogFullException if no capacity became available in time, with the same consequences. A caller
     *     that cannot skip the operation must call {@link #fence}
     */
    long append(FileOperation operation, LogCallback callback) throws FencedException, BacklogFullException;

    /** Appends an operation, waiting at most the given time for capacity. */
    long append(FileOperation operation, LogCallback callback, long waitNanosMax)
            throws FencedException, BacklogFullException;

    /**
     * Waits until the entry with the given sequence number and all earlier ones are committed and applied on this node.
     * Their callbacks may not have run yet, so the caller may be a callback, or hold a lock that a callback needs.
     *
     * @return false if the time ran out
     * @throws FencedException if this writer was fenced before the entry was confirmed
     */
    boolean awaitCommitted(long sequence, long waitNanosMax) throws FencedException, InterruptedIOException;

    /**
     * Returns a future that completes when all earlier operations are committed and applied on this node. It fails if
     * this writer is fenced.
     */
    CompletableFuture<Void> barrier();

    /** Invokes the callback, in operation order, when all earlier operations are committed or this writer is fenced. */
    void barrier(LogCallback callback);

    /**
     * Fences this writer: all pending operations fail, blocked threads are woken, and nothing more is submitted. This
     * method does not block and is idempotent.
     */
    void fence(String reason);

    /** Returns the term for which this writer writes entries. */
    long term();

    /** Returns whether this writer has been fenced. */
    boolean isFenced();

    /** Returns the maximum number of bytes that one operation may write. */
    int operationBytesMax();
}
