/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqRefusal;
import io.quorummq.cmqclient.Listing;
import io.quorummq.cmqclient.QueueDescription;
import io.quorummq.core.CmqError;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** A queue of any name: by CMQ's actions where they know it, as older nodes do too, else by those for operators. */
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

    /** Gives the message's id. */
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
            // said of a subscription's name, and of another letter case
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
