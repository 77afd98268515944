/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The half messages of one queue, which are stored but not delivered until their producer commits them. Stages complete
 * and fail like those of {@link Broker}.
 */
public interface HalfMessages {
    /**
     * Stores the messages atomically. The given credential is queried for the outcome after the given time, and
     * repeatedly until it responds.
     */
    CompletionStage<List<MessageId>> prepare(List<NewMessage> messages, String account, Duration firstQuery);

    /**
     * Commits or rolls back a half message on behalf of the given credential. Fails with 4000/10461 unless the
     * credential sent the message or is a manager. Fails with 4490/10770 if the message has already been decided, once
     * that decision is durable. Fails with 6040/10750 if the queue has no capacity for the commit.
     */
    CompletionStage<Void> confirm(MessageId id, String account, boolean commits);

    /**
     * Completes with the pending status queries for the given credential, or with an empty list if none became due
     * during the wait. The future can be canceled.
     */
    CompletableFuture<List<Query>> queries(String account, int max, Duration wait);

    long count();

    /** A status query for a half message, and how often it has been sent, including this time. */
    record Query(MessageId id, int count) {}
}
