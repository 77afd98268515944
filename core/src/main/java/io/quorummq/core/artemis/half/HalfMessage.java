/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.half;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A message that waits for its sender's decision. Its place in the schedule changes under the lock of its {@link HalfQueue}. */
final class HalfMessage {
    /** The least that one counts for in memory. */
    private static final int OWN_BYTES = 512;

    final long id;
    final long queueId;
    final Sender sender;
    final long intervalMillis;

    /** Counts from the commit. */
    final long delayMillis;

    final byte[] encoded;
    long nextQuery;
    int queries;

    /** Completes with whether it was committed, once that is durable; null while it is undecided. */
    @Nullable
    CompletableFuture<Boolean> decision;

    /**
     * Who is asked.
     *
     * @param replyTo the queue where a JMS or AMQP sender is asked; empty for a CMQ caller, who fetches its questions
     * @param key what such a sender knows the message by
     */
    record Sender(String account, String replyTo, String key) {
        static Sender ofCmq(String account) {
            return new Sender(account, "", "");
        }

        /** Whether this credential counts as the sender. Any does for a message that was stored without an owner. */
        boolean is(String other) {
            return account.isEmpty() || account.equals(other);
        }

        /** The same for all messages whose questions go the same way. */
        Sender listener() {
            return new Sender(account, replyTo, "");
        }

        /** The same for all that mean this message. */
        Sender name() {
            return new Sender(account, "", key);
        }
    }

    HalfMessage(long id, long queueId, Sender sender, long intervalMillis, long delayMillis, byte[] encoded) {
        this.id = id;
        this.queueId = queueId;
        this.sender = sender;
        this.intervalMillis = intervalMillis;
        this.delayMillis = delayMillis;
        this.encoded = encoded;
    }

    long bytes() {
        return (long) OWN_BYTES + encoded.length;
    }
}
