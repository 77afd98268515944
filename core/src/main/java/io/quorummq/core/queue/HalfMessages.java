/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The messages of one queue that are stored, and that nobody gets before their sender commits them. Stages complete and fail as those
 * of {@link Broker} do.
 */
public interface HalfMessages {
    /** Stores all or none; the credential of this id is asked for the outcome after this time, and again until it answers. */
    CompletionStage<List<MessageId>> prepare(List<NewMessage> messages, String account, Duration firstQuery);

    /**
     * Commits or rolls back for the credential of this id. Fails with 4000/10461 unless the credential sent the message or is a
     * manager, with 4490/10770 if the message has been decided, once that decision is durable, and with 6040/10750 if the queue has
     * no room for the commit.
     */
    CompletionStage<Void> confirm(MessageId id, String account, boolean commits);

    /** The messages that the credential of this id is asked about now; empty if none fell due while it waited. Can be cancelled. */
    CompletableFuture<List<Query>> queries(String account, int max, Duration wait);

    long count();

    /** A question, and how often it was asked, this time included. */
    record Query(MessageId id, int count) {}
}
