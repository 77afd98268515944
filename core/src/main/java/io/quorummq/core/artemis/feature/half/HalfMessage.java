/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.half;

import io.quorummq.core.Accounts;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A message that is waiting for its producer to commit or roll it back. Its check-back schedule is guarded by the lock
 * of its {@link HalfMessageQueue}.
 */
final class HalfMessage {
    /** The fixed memory overhead charged for each half message. */
    private static final int OWN_BYTES = 512;

    final long id;
    final long queueId;
    final Sender sender;
    final long intervalMillis;

    /** The delivery delay, measured from the commit. */
    final long delayMillis;

    final byte[] encoded;
    long nextQuery;
    int queries;

    /**
     * Completes with whether the message was committed, once the decision is durable. Null while the message is
     * undecided.
     */
    @Nullable
    CompletableFuture<Boolean> decision;

    /**
     * The producer of a half message, which receives its check-backs.
     *
     * @param replyTo the queue that check-backs for a JMS or AMQP producer are sent to; empty for a CMQ caller,
     *     which polls for them
     * @param key the id by which a JMS or AMQP producer identifies the message
     */
    record Sender(String account, String replyTo, String key) {
        static Sender ofCmq(String account) {
            return new Sender(Accounts.idOf(account), "", "");
        }

        /**
         * Returns whether the credential counts as the producer. Every credential does for a message that was stored
         * without an owner.
         */
        boolean is(String other) {
            return account.isEmpty() || account.equals(other);
        }

        /** Returns a key that is equal for all messages whose check-backs go to the same destination. */
        Sender listener() {
            return new Sender(account, replyTo, "");
        }

        /** Returns a key that is equal for all requests that refer to this message. */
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
