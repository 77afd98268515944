/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.output.Terminal;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.core.CmqError;
import io.quorummq.core.thread.FutureFailure;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CompletionException;

/**
 * Lets a command that follows a queue outlast a failover. Its first request is not repeated, so that a wrong endpoint
 * fails at once.
 */
final class RequestRetries {
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final Terminal terminal;
    private final PrintWriter err;
    private boolean hasResponded;
    private boolean isFailing;

    RequestRetries(Terminal terminal, PrintWriter err) {
        this.terminal = terminal;
        this.err = err;
    }

    void onResponse() {
        hasResponded = true;
        isFailing = false;
    }

    boolean hasResponded() {
        return hasResponded;
    }

    /** Pauses before the next attempt, or throws the failure if that would not help. */
    void onFailure(CompletionException failure) {
        if (!hasResponded
                || !(CmqErrorResponseException.isTransient(failure)
                        // A node that stops ends its waiting requests with this error.
                        || CmqErrorResponseException.is(failure, CmqError.NO_MESSAGE)
                        || CmqErrorResponseException.is(failure, CmqError.THROTTLED)
                        || CmqErrorResponseException.is(failure, CmqError.INTERFACE_FREQUENCY))) {
            throw failure;
        }
        if (!isFailing) {
            err.println(Terminal.printable("will retry: " + FutureFailure.text(failure)));
        }
        isFailing = true;
        terminal.await(PAUSE);
    }
}
