/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.state;

import io.quorummq.replication.store.TableHash;
import java.util.ArrayList;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Holds the hashes of this replica's state at the most recent verification entries, which are Raft log entries at which
 * all replicas are compared. A hash can be requested before, during or after its computation.
 */
final class VerificationHashes {
    static final int KEPT_MAX = 8;
    static final int AWAITED_MAX = 64;

    private final TreeMap<Long, CompletableFuture<TableHash>> reached = new TreeMap<>();
    private final TreeMap<Long, CompletableFuture<TableHash>> awaited = new TreeMap<>();

    /**
     * Returns the hash at an index, which may not have been applied yet. The future fails with a
     * {@link VerificationException} if there is no hash.
     */
    synchronized CompletableFuture<TableHash> at(long index, long appliedIndex) {
        var known = reached.get(index);
        if (known != null) {
            return known.copy();
        }
        if (index <= appliedIndex) {
            return CompletableFuture.failedFuture(new VerificationException("there is no hash of entry " + index
                    + ", or it has been discarded: this replica has already applied " + appliedIndex));
        }
        if (awaited.size() >= AWAITED_MAX && !awaited.containsKey(index)) {
            return CompletableFuture.failedFuture(
                    new VerificationException("callers are already waiting for more than " + AWAITED_MAX
                            + " entries of the Raft log at which replicas are to be compared; verify again later"));
        }
        return awaited.computeIfAbsent(index, i -> new CompletableFuture<>()).copy();
    }

    /**
     * Registers a verification entry that is about to be applied. The caller must complete the returned future with the
     * hash, or with the reason why there is none.
     */
    synchronized CompletableFuture<TableHash> reached(long index) {
        var waiting = awaited.remove(index);
        var hash = waiting == null ? new CompletableFuture<TableHash>() : waiting;
        reached.put(index, hash);
        if (reached.size() > KEPT_MAX) {
            reached.pollFirstEntry();
        }
        return hash;
    }

    /** Fails all pending requests, because no more entries will be applied. */
    void close(String reason) {
        var waiting = new ArrayList<CompletableFuture<TableHash>>();
        synchronized (this) {
            waiting.addAll(awaited.values());
            waiting.addAll(reached.values());
            awaited.clear();
        }
        waiting.forEach(hash -> hash.completeExceptionally(new VerificationException(reason)));
    }
}
