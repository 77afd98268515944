/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import java.util.concurrent.atomic.AtomicInteger;

/** Counts the requests that change a broker's state, so that it can stop between them. The class is thread-safe. */
public final class RequestGate {
    private final AtomicInteger running = new AtomicInteger();
    private volatile boolean isClosed;

    /** Returns whether a request may start. If so, it must call {@link #leave} once. */
    public boolean tryEnter() {
        running.incrementAndGet();
        if (isClosed) {
            leave();
            return false;
        }
        return true;
    }

    public void leave() {
        running.decrementAndGet();
    }

    /** Rejects all later requests. */
    public void close() {
        isClosed = true;
    }

    public int running() {
        return running.get();
    }
}
