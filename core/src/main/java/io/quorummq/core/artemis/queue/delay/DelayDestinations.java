/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.artemis.queue.balance.BalancedQueue;
import io.quorummq.core.visibility.HiddenMessageTotals;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.Transaction;

/** The delay scheduler's view of the queues that delayed messages are destined for. */
public interface DelayDestinations {
    /** Returns the queue with the given id, or empty if it was deleted or its messages cannot be held in buckets. */
    Optional<Destination> find(long queueId);

    /** Returns the totals of the hidden messages held in memory across all queues. */
    HiddenMessageTotals hidden();

    /** Returns the id that CMQ callers see for a message that is being stored under the given internal id. */
    long visibleId(Message message, long id);

    /** Sets the id that CMQ callers see for a message that is being stored under the given internal id. */
    void setVisibleId(Message message, long id, long shownId);

    /** Removes the message from its queue in this transaction, but only until it is due. */
    void postpone(Transaction tx, Queue queue, MessageReference ref, boolean delivering) throws Exception;

    /** A queue that delayed messages are destined for. */
    interface Destination {
        /** Returns the queue that receives the message when it is due. */
        BalancedQueue queue();

        /** Returns whether the queue is full and would drop a message delivered now. */
        boolean drops();

        /** Returns whether the queue is known to drop or reject a message delivered now. */
        boolean isFull();

        /**
         * Returns the id below which messages were purged while they were delayed. It is compared with a message's
         * original id.
         */
        long clearedBelow();

        /**
         * Returns when the message expires in this queue, whether or not it is due, or {@link Long#MAX_VALUE} for
         * never.
         */
        long expiresAt(Message message);

        /** Returns whether an expired message is moved elsewhere instead of being deleted. */
        boolean keepsExpired();

        /** Restores the delivery count of a message that this transaction stores in the queue. */
        void restoreCount(Transaction tx, Message stored, int deliveries, long firstReceived) throws Exception;

        /** Notifies the queue that this transaction has routed a message from a bucket to it. */
        void arriving(Transaction tx);

        /** Deletes the matching delayed messages that the queue holds in memory. */
        void deleteDelayed(Predicate<Message> matching);
    }
}
