/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqRefusal;
import io.quorummq.cmqclient.QueueDescription;
import io.quorummq.core.queue.Preview;
import java.io.PrintWriter;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;

/** Asks before new attributes of a queue make messages leave it for their age. */
final class AgeCheck {
    private static final Set<String> OF_AGE = Set.of("msgRetentionSeconds", "deadLetterPolicy", "maxTimeToLive");

    /** CMQ's codes from here on say that the server could not, not that the caller was wrong. */
    private static final int FAILURES = 6000;

    private final Consent consent;

    AgeCheck(Consent consent) {
        this.consent = consent;
    }

    /** Returns if the change may be made; a script, which nobody can answer for, is told what it costs. */
    void check(CmqClient client, String queue, Map<String, String> changes, PrintWriter err) {
        if (Collections.disjoint(changes.keySet(), OF_AGE)) {
            return;
        }
        var cost = preview(client, queue, changes).flatMap(after -> cost(queue, after));
        if (cost.isEmpty()) {
            return;
        }
        var agreed = consent.to(cost.get() + "; continue?");
        if (agreed.isEmpty()) {
            err.println(cost.get());
        } else if (!agreed.get()) {
            throw new IllegalStateException("queue " + queue + " was not changed");
        }
    }

    /** Empty where the server refuses the change, as it will say itself, or is too old to know what it costs. */
    private static Optional<QueueDescription> preview(CmqClient client, String queue, Map<String, String> changes) {
        try {
            return Optional.of(client.previewQueueAttributes(queue, changes).join());
        } catch (CompletionException e) {
            if (e.getCause() instanceof CmqRefusal refusal && refusal.code() < FAILURES) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static Optional<String> cost(String queue, QueueDescription after) {
        var tooOld = after.number("tooOldMsgNum");
        if (tooOld == 0) {
            return Optional.empty();
        }
        var messages = (tooOld < Preview.MESSAGES_MAX ? "" : "at least ") + tooOld
                + (tooOld == 1 ? " message" : " messages") + " of queue " + queue;
        var becomeDeadLetters =
                String.valueOf(after.members().get("deadLetterPolicy")).contains("maxTimeToLive");
        return Optional.of(
                becomeDeadLetters
                        ? "this change immediately moves " + messages + " to its dead-letter queue"
                        : "this change immediately deletes " + messages);
    }
}
