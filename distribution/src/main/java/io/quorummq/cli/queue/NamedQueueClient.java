/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.PagedListAction;
import io.quorummq.cmqclient.QueueDescription;
import io.quorummq.core.CmqError;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Performs the CLI's operations on a queue with any name. It uses the standard CMQ actions, which older nodes also
 * support, and falls back to the actions of the management API for names that CMQ does not accept.
 */
record NamedQueueClient(CmqClient client, String name) {
    QueueDescription describe() {
        return withFallback(
                () -> client.queueAttributes(name).join(),
                () -> PagedListAction.QUEUES.all(client, nameParameter()).stream()
                        .findFirst()
                        .map(queue -> new QueueDescription(queue.members()))
                        .orElseThrow(() -> new IllegalStateException("there is no queue " + name)));
    }

    void clear() {
        withFallback(
                () -> client.callAndWait("ClearQueue", nameParameter()),
                () -> client.callAndWait("PurgeQueue", nameParameter()));
    }

    void delete() {
        withFallback(
                () -> client.callAndWait("DeleteQueue", nameParameter()),
                () -> client.callAndWait("RemoveQueue", nameParameter()));
    }

    /** Sends a message and returns its ID. */
    String send(String body, Duration delay) {
        return withFallback(() -> client.sendMessage(name, body, delay).join(), () -> {
            if (!delay.isZero()) {
                throw new IllegalStateException(
                        "--delay is supported only for queues that are visible to the CMQ API, and " + name
                                + " is not");
            }
            return client.callAndWait("PutMessage", Map.of("queueName", name, "msgBody", body))
                    .text("msgId");
        });
    }

    private Map<String, String> nameParameter() {
        return Map.of("queueName", name);
    }

    private static <T> T withFallback(Supplier<T> ofCmq, Supplier<T> ofOperators) {
        try {
            return ofCmq.get();
        } catch (CompletionException first) {
            // This error is returned for the name of a subscription and for a name that differs only in letter case.
            var isTaken = CmqErrorResponseException.is(first, CmqError.QUEUE_EXISTS);
            if (!isTaken && !CmqErrorResponseException.is(first, CmqError.QUEUE_NAME_FORMAT)) {
                throw first;
            }
            try {
                return ofOperators.get();
            } catch (CompletionException second) {
                throw CmqErrorResponseException.is(second, CmqError.UNKNOWN_ACTION)
                                || (isTaken && CmqErrorResponseException.is(second, CmqError.QUEUE_NOT_FOUND))
                        ? first
                        : second;
            }
        }
    }
}
