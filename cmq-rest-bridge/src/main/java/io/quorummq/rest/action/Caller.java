/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Describes the client of a CMQ API request to the action that executes it: its credential, the host that it used, and
 * how long it has waited. It also registers long polls, so that they are canceled when the client disconnects.
 */
public interface Caller {
    /** Returns the ID of the request's credential. */
    String account();

    /** Returns the host that the caller says it used to reach this server, with the port if it gave one. */
    String host();

    /** Returns the IP address from which a receive request has come, or an empty string if it is unknown. */
    String clientHost();

    /** Returns how long the request has already waited for a leader. This time counts toward its polling time. */
    Duration waited();

    /**
     * Registers that the caller waits for this future for at most the given time. The future is canceled when the
     * caller's connection closes or the server stops. If too many callers are already waiting, cancels the future and
     * fails with 4480/10460.
     */
    void registerWait(CompletableFuture<?> work, Duration atMost);
}
