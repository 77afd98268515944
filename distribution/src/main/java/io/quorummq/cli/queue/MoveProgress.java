/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.output.Terminal;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.PagedListAction;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.core.thread.FutureFailure;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionException;

/**
 * Polls a message move ({@code queue move}, {@code redrive} or {@code purge}) that is running on the leader and prints
 * its progress.
 */
record MoveProgress(CmqClient client, Terminal terminal, PrintWriter err) {
    private static final Duration PAUSE_FIRST = Duration.ofMillis(20);
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** The number of initial fast polls. A short move finishes within them, and no progress is printed. */
    private static final int QUICK_LOOKS = 10;

    private static final int LOOKS_PER_LOGGED_LINE = 10;
    private static final int UNANSWERED_LOOKS_MAX = 20;

    static String counts(ResponseRow move) {
        return move.number("moved") + (move.text("kind").equals("discard") ? " deleted, " : " moved, ")
                + move.number("skipped") + " stayed";
    }

    /** Waits for the move to end and returns its final state. Throws if the outcome cannot be determined. */
    ResponseRow awaitEnd(ResponseRow begun) {
        var move = begun;
        try {
            for (var look = -QUICK_LOOKS; move.text("state").equals("running"); look++) {
                if (look >= 0) {
                    printProgress(move, look);
                }
                terminal.await(look < 0 ? PAUSE_FIRST : PAUSE);
                move = next(move);
            }
            return move;
        } finally {
            err.print(terminal.isPresent() ? Terminal.CLEAR_LINE : "");
            err.flush();
        }
    }

    private void printProgress(ResponseRow move, int look) {
        if (look == 0) {
            err.println(
                    "the move continues after Ctrl-C; to stop it, run: quorummq queue cancel " + move.text("moveId"));
        }
        if (terminal.isPresent()) {
            err.print(Terminal.CLEAR_LINE + counts(move) + " so far");
        } else if (look % LOOKS_PER_LOGGED_LINE == 0) {
            err.println(counts(move) + " so far");
        }
        err.flush();
    }

    /**
     * Fetches the current state of the move. A move that was ended by a leader change is not restarted, because that
     * would include messages that arrived since and reset the count for --max.
     */
    private ResponseRow next(ResponseRow last) {
        var id = last.text("moveId");
        for (var look = 1; ; look++) {
            try {
                return PagedListAction.MOVES.all(client, Map.of("moveId", id)).stream()
                        .findFirst()
                        .orElseThrow(() -> new IllegalStateException(
                                "move " + id + " was interrupted by a leader change after at least " + counts(last)
                                        + "; no message was lost or duplicated: repeat the command to process"
                                        + " the remaining messages"));
            } catch (CompletionException e) {
                if (look == UNANSWERED_LOOKS_MAX || !CmqErrorResponseException.isTransient(e)) {
                    throw new IllegalStateException(
                            "cannot get the status of move " + id + "; last known progress: " + counts(last) + " ("
                                    + FutureFailure.cause(e).getMessage()
                                    + "): unless 'quorummq queue moves' lists it on another node, repeat the"
                                    + " command to process the remaining messages",
                            e);
                }
                terminal.await(PAUSE);
            }
        }
    }
}
