/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Wakes up requests that wait for a change in the leadership of a shard (Raft group), such as a newly elected leader.
 * Waiters are notified on another thread and must then read the state again.
 */
final class ChangeNotifier {
    private final Executor threads;
    private CompletableFuture<Void> next = new CompletableFuture<>();

    ChangeNotifier(Executor threads) {
        this.threads = threads;
    }

    /** Returns a future that completes at the next change after this call. */
    synchronized CompletableFuture<Void> next() {
        return next;
    }

    /**
     * Signals a change. This never blocks or runs the waiters' callbacks directly, because it is called on Raft
     * threads.
     */
    void signal() {
        CompletableFuture<Void> waited;
        synchronized (this) {
            waited = next;
            next = new CompletableFuture<>();
        }
        threads.execute(() -> waited.complete(null));
    }
}
