/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the requests in progress, so that a stopping node can wait until there are none. */
public final class InFlightRequests {
    /** Replaces the count when the wait is over. Later requests leave it negative. */
    private static final int ENDED = Integer.MIN_VALUE / 2;

    private final AtomicInteger requests = new AtomicInteger();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private volatile boolean draining;

    /** Records that a request has started to arrive. */
    public void requestStarted() {
        requests.incrementAndGet();
    }

    /** Records that the response to a request has been sent, or that the client no longer waits for it. */
    public void requestFinished() {
        if (requests.decrementAndGet() == 0 && draining && requests.compareAndSet(0, ENDED)) {
            drained.complete(null);
        }
    }

    /** Returns whether the node is stopping, in which case each connection should be closed after its response. */
    public boolean isDraining() {
        return draining;
    }

    /** Returns whether the node no longer waits for requests, so that none may be executed. */
    boolean hasEnded() {
        return requests.get() < 0;
    }

    void end() {
        requests.set(ENDED);
    }

    CompletableFuture<Void> drain() {
        draining = true;
        if (requests.compareAndSet(0, ENDED)) {
            drained.complete(null);
        }
        return drained;
    }
}
