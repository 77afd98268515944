/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.QueueDescription;
import io.quorummq.core.CmqError;
import io.quorummq.core.queue.AttributeChangePreview;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;

/** Asks for confirmation before a change of queue attributes deletes or dead-letters messages because of their age. */
record RetentionChangeCheck(ConfirmationPrompt consent) {
    private static final Set<String> OF_AGE = Set.of("msgRetentionSeconds", "deadLetterPolicy", "maxTimeToLive");

    /** CMQ error codes from this value upward denote server errors rather than client errors. */
    private static final int FAILURES = 6000;

    /** Returns normally if the change affects no message, or if the user confirms it at a terminal. */
    void check(CmqClient client, String queue, Map<String, String> changes) {
        if (Collections.disjoint(changes.keySet(), OF_AGE)) {
            return;
        }
        var cost = preview(client, queue, changes).flatMap(after -> describeImpact(queue, after));
        if (cost.isEmpty()) {
            return;
        }
        var agreed = consent.confirm(cost.get() + "; continue?");
        if (agreed.isEmpty()) {
            throw new IllegalStateException(cost.get() + "; use --yes to allow this");
        }
        if (!agreed.get()) {
            throw new IllegalStateException("canceled; queue " + queue + " was not changed");
        }
    }

    /** Previews the change. Returns empty if the server rejects the change, which the actual request will report. */
    private static Optional<QueueDescription> preview(CmqClient client, String queue, Map<String, String> changes) {
        try {
            return Optional.of(client.previewQueueAttributes(queue, changes).join());
        } catch (CompletionException e) {
            if (e.getCause() instanceof CmqErrorResponseException rejection
                    && rejection.code() < FAILURES
                    && !CmqError.isThrottling(rejection.code())) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static Optional<String> describeImpact(String queue, QueueDescription after) {
        var tooOld = after.number("tooOldMsgNum");
        if (tooOld == 0) {
            return Optional.empty();
        }
        var messages = (tooOld < AttributeChangePreview.MESSAGES_MAX ? "" : "at least ") + tooOld
                + (tooOld == 1 ? " message" : " messages") + " of queue " + queue;
        var becomeDeadLetters =
                String.valueOf(after.members().get("deadLetterPolicy")).contains("maxTimeToLive");
        return Optional.of(
                becomeDeadLetters
                        ? "this change immediately moves " + messages + " to its dead-letter queue"
                        : "this change immediately deletes " + messages);
    }
}
