/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqRefusal;
import io.quorummq.cmqclient.Listing;
import io.quorummq.cmqclient.QueueDescription;
import io.quorummq.core.CmqError;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Operates on a queue with any name. It uses the standard CMQ actions, which older nodes also support, and falls back
 * to the operator actions for names that CMQ does not accept.
 */
record NamedQueue(CmqClient client, String name) {
    QueueDescription describe() {
        return either(
                () -> client.queueAttributes(name).join(),
                () -> Listing.QUEUES.all(client, named()).stream()
                        .findFirst()
                        .map(queue -> new QueueDescription(queue.members()))
                        .orElseThrow(() -> new IllegalStateException("there is no queue " + name)));
    }

    void clear() {
        either(() -> client.answer("ClearQueue", named()), () -> client.answer("PurgeQueue", named()));
    }

    void delete() {
        either(() -> client.answer("DeleteQueue", named()), () -> client.answer("RemoveQueue", named()));
    }

    /** Sends a message and returns its ID. */
    String send(String body, Duration delay) {
        return either(() -> client.sendMessage(name, body, delay).join(), () -> {
            if (!delay.isZero()) {
                throw new IllegalStateException(
                        "--delay is supported only for queues that are visible to the CMQ API, and " + name
                                + " is not");
            }
            return client.answer("PutMessage", Map.of("queueName", name, "msgBody", body))
                    .text("msgId");
        });
    }

    private Map<String, String> named() {
        return Map.of("queueName", name);
    }

    private static <T> T either(Supplier<T> ofCmq, Supplier<T> ofOperators) {
        try {
            return ofCmq.get();
        } catch (CompletionException first) {
            // This error is returned for the name of a subscription and for a name that differs only in letter case.
            var isTaken = CmqRefusal.is(first, CmqError.QUEUE_EXISTS);
            if (!isTaken && !CmqRefusal.is(first, CmqError.QUEUE_NAME_FORMAT)) {
                throw first;
            }
            try {
                return ofOperators.get();
            } catch (CompletionException second) {
                throw CmqRefusal.is(second, CmqError.UNKNOWN_ACTION)
                                || (isTaken && CmqRefusal.is(second, CmqError.QUEUE_NOT_FOUND))
                        ? first
                        : second;
            }
        }
    }
}
