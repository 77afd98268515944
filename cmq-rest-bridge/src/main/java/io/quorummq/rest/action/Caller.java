/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The information that an action needs about the sender of a request. */
public interface Caller {
    /** Returns the ID of the request's credential. */
    String account();

    /** Returns the host that the caller says it used to reach this server, with the port if it gave one. */
    String host();

    /** Returns how long the request has already waited for a leader. This time counts toward its polling time. */
    Duration waited();

    /**
     * Registers that the caller waits for this future for at most the given time. The future is canceled when the
     * caller's connection closes or the server stops. If too many callers are already waiting, cancels the future and
     * fails with 4480/10460.
     */
    void registerWait(CompletableFuture<?> work, Duration atMost);
}
